package dev.millrace.cli.help;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Formats help pages as text for a terminal. The global options are explained only on the page
/// that lists all commands.
public final class PageText {
  private static final int WIDTH = 100;

  /// The longest label that has its explanation beside it. A longer label gets its own line.
  private static final int MAX_LABEL = 24;

  /// The indent for an option without a short name, so that all long names line up.
  private static final String NO_SHORT_NAME = "    ";

  private final StringBuilder page = new StringBuilder();

  private record Line(String label, String text) {}

  private PageText() {}

  /// Formats the help page of one command.
  ///
  /// @param common the global options, which are listed but not explained
  public static String of(CommandPage command, List<OptionLine> common) {
    PageText text = new PageText();
    text.page.append("Usage: ").append(command.usage()).append('\n');
    text.page.append(command.summary()).append('\n');
    // Group the lines by their heading, where "" is the first group, which has none. It starts with
    // the positional arguments (`words`).
    Map<String, List<Line>> groups = new LinkedHashMap<>();
    if (!command.words().isEmpty()) {
      groups
          .computeIfAbsent("", group -> new ArrayList<>())
          .add(new Line(command.words(), command.wordsText()));
    }
    for (OptionLine option : command.options()) {
      groups.computeIfAbsent(option.group(), group -> new ArrayList<>()).add(line(option));
    }
    groups.forEach((group, lines) -> {
      text.page.append(group.isEmpty() ? "\n" : "\n" + group + ":\n");
      text.lines(lines);
    });
    text.examples(command.examples());
    text.page.append('\n');
    text.paragraph(
        "All commands also accept "
            + common.stream().map(OptionLine::longName).collect(Collectors.joining(", "))
            + ". See 'millrace help' for details.");
    return text.page.toString();
  }

  /// Formats the help page of a program that `millrace run` can run.
  public static String of(ProgramPage program) {
    PageText text = new PageText();
    text.page.append("Usage: millrace run ").append(program.usage()).append(" INPUT… [-o OUT]\n");
    text.paragraph(program.description());
    List<Line> lines = new ArrayList<>();
    program.words().forEach(word -> lines.add(new Line(word.label(), word.explanation())));
    program.options().forEach(option -> lines.add(line(option)));
    if (!lines.isEmpty()) {
      text.page.append('\n');
      text.lines(lines);
    }
    text.examples(List.of("millrace run " + program.example()));
    text.page.append('\n');
    text.paragraph(
        "INPUT is a local file, - for standard input, mr://BUCKET/KEY, or mr://BUCKET/PREFIX/ for a stored folder. You can put -o OUT and the other options listed by 'millrace help run' anywhere after the program name.");
    return text.page.toString();
  }

  /// Formats the global options, for the page that lists all commands.
  public static String of(List<OptionLine> common) {
    PageText text = new PageText();
    text.lines(common.stream().map(PageText::line).toList());
    return text.page.toString();
  }

  /// Formats the list of programs, with one line for each.
  public static String programs(List<ProgramPage> programs) {
    PageText text = new PageText();
    List<Line> lines = new ArrayList<>();
    programs.forEach(program -> lines.add(new Line(program.name(), program.summary())));
    lines.add(new Line("--exec CMD", "Run any shell command in a sandbox"));
    text.lines(lines);
    return text.page.toString();
  }

  private static Line line(OptionLine option) {
    return new Line(
        (option.shortName().isEmpty() ? NO_SHORT_NAME : "") + option.label(), option.explanation());
  }

  private void examples(List<String> examples) {
    if (!examples.isEmpty()) {
      page.append(examples.size() == 1 ? "\nExample:\n" : "\nExamples:\n");
      examples.forEach(example -> page.append("  ").append(example).append('\n'));
    }
  }

  /// Appends labels and their explanations in two aligned columns.
  private void lines(List<Line> lines) {
    int column =
        lines.stream()
            .mapToInt(line -> line.label().length())
            .filter(length -> length <= MAX_LABEL)
            .max()
            .orElse(0);
    lines.forEach(line -> append(line, column));
  }

  private void paragraph(String text) {
    wrap(text, /* indent= */ 0);
  }

  /// Appends a label and its explanation. There are two spaces before and after the label column,
  /// so the explanation starts at `column + 4`.
  ///
  /// @param column the width of the labels
  private void append(Line line, int column) {
    page.append("  ").append(line.label());
    if (line.label().length() > column) {
      page.append('\n').append(" ".repeat(column + 4));
    } else {
      page.append(" ".repeat(column - line.label().length() + 2));
    }
    wrap(line.text(), column + 4);
  }

  /// Appends text, wrapped at `WIDTH`. The current line must already have `indent` characters, and
  /// further lines are indented as far.
  private void wrap(String text, int indent) {
    int at = indent;
    for (String word : text.split(" ", -1)) {
      if (at > indent && at + 1 + word.length() > WIDTH) {
        page.append('\n').append(" ".repeat(indent));
        at = indent;
      } else if (at > indent) {
        page.append(' ');
        at++;
      }
      page.append(word);
      at += word.length();
    }
    page.append('\n');
  }
}
