package dev.millrace.cli.help;

import java.util.HexFormat;
import java.util.List;

/// Generates the manual page `millrace(1)` in roff, the markup language that `man` displays.
///
/// A line that starts with a dot calls a macro of man(7). `TH` sets the title, `SH` and `SS` start
/// a section and a subsection, `PP` starts a paragraph, and `TP` starts a labelled list item.
/// Within text, `\fB`, `\fI` and `\fR` switch to bold, italic and regular type.
public final class ManPage {
  private static final int LINE_CHARS = 78;

  private final StringBuilder page = new StringBuilder();

  private ManPage() {}

  /// Renders the man page.
  ///
  /// @param date the page's date, such as 2026-11-21
  public static String of(Manual manual, String version, String date) {
    ManPage man = new ManPage();
    man.page.append(".TH MILLRACE 1 ").append(date).append(' ');
    man.page.append(quoted("Millrace " + version)).append(" \"User Commands\"\n");
    man.head(manual.common());
    man.macro("SH", "COMMANDS");
    manual.commands().forEach(man::command);
    man.macro("SH", "PROGRAMS");
    man.text(
        "These programs are built into \\fBmillrace run\\fR, which can also run shell commands and plug-ins.");
    manual.programs().forEach(man::program);
    man.tail();
    return man.page.toString();
  }

  private void head(List<OptionLine> common) {
    macro("SH", "NAME");
    text("millrace \\- store files and run programs on the machines where the data is");
    macro("SH", "SYNOPSIS");
    text("\\fBmillrace\\fR \\fICOMMAND\\fR [\\fIOPTION\\fR]... [\\fIWORD\\fR]...");
    macro("SH", "DESCRIPTION");
    text(
        "Stored files are immutable, versioned and encrypted with AES\\-256\\-GCM. They are written to disk before an upload is acknowledged.");
    text("Jobs split them into pieces and process the pieces in parallel on all cores.");
    text("Refer to a stored file as BUCKET/KEY or mr://BUCKET/KEY.");
    macro("SH", "OPTIONS FOR ALL COMMANDS");
    common.forEach(this::option);
  }

  private void command(CommandPage command) {
    macro("SS", command.usage().substring("millrace ".length()));
    text(escaped(command.summary()) + ".");
    // `words` are the positional arguments, such as `FILE… BUCKET/KEY`.
    if (!command.words().isEmpty()) {
      item(command.words(), command.wordsText());
    }
    command.options().forEach(this::option);
    if (!command.examples().isEmpty()) {
      macro("PP");
      text(command.examples().size() == 1 ? "Example:" : "Examples:");
      command.examples().forEach(this::example);
    }
  }

  private void program(ProgramPage program) {
    macro("SS", program.usage() + " INPUT…");
    text(escaped(program.description()));
    program.words().forEach(this::option);
    program.options().forEach(this::option);
    macro("PP");
    text("Example:");
    example("millrace run " + program.example());
  }

  private void tail() {
    macro("SH", "EXIT STATUS");
    item("0", "The command succeeded.");
    item("1", "The command failed. The cause and a suggested fix are printed on standard error.");
    item("2", "The command line was invalid.");
    item(
        "128 and above",
        "The command was stopped by a signal. The status is 128 plus the signal number.");
    macro("SH", "ENVIRONMENT");
    item("MILLRACE_HOME", "The node's data directory (its home), unless --home is given.");
    item("MILLRACE_DEBUG", "If set to any value, errors are printed with stack traces.");
    item(
        "MILLRACE_ROOT_USER, MILLRACE_ROOT_PASSWORD",
        "The S3 access key and secret key of an administrator account to create when the node starts.");
    item(
        "MILLRACE_DEFAULT_BUCKETS",
        "A comma-separated list of buckets to create when the node starts.");
    macro("SH", "FILES");
    item("~/.millrace", "The default data directory.");
    item("millrace.toml", "The configuration file, located in the data directory.");
  }

  private void option(OptionLine option) {
    item(option.label(), option.explanation());
  }

  private void item(String label, String text) {
    macro("TP");
    page.append(".B ").append(quoted(label)).append('\n');
    text(escaped(text));
  }

  /// Adds a command line, indented (`RS` to `RE`) and without line wrapping (`nf` to `fi`).
  private void example(String line) {
    macro("PP");
    macro("RS", "4");
    macro("nf");
    line(new StringBuilder(escaped(line)));
    macro("fi");
    macro("RE");
  }

  private void macro(String name, String... arguments) {
    page.append('.').append(name);
    for (String argument : arguments) {
      page.append(' ').append(quoted(argument));
    }
    page.append('\n');
  }

  /// Adds a paragraph, wrapped into short lines. The caller must have escaped its special
  /// characters.
  private void text(String text) {
    StringBuilder line = new StringBuilder();
    for (String word : text.split(" ", -1)) {
      if (!line.isEmpty() && line.length() + 1 + word.length() > LINE_CHARS) {
        line(line);
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : " ").append(word);
    }
    line(line);
  }

  private void line(StringBuilder line) {
    // roff treats a line that starts with a dot or an apostrophe as a command. The zero-width `\&`
    // prevents that. At this point, an apostrophe has already been escaped as `\(aq`.
    boolean control = line.indexOf(".") == 0 || line.indexOf("\\(aq") == 0;
    page.append(control ? "\\&" : "").append(line).append('\n');
  }

  private static String quoted(String argument) {
    return '"' + escaped(argument).replace("\"", "\\(dq") + '"';
  }

  /// Escapes the characters that roff would interpret, or would print as typographic look-alikes
  /// that can't be pasted into a shell. A non-ASCII character is written as its code point.
  private static String escaped(String text) {
    StringBuilder escaped = new StringBuilder();
    text.codePoints()
        .forEach(code -> {
          switch (code) {
            case '\\' -> escaped.append("\\e");
            case '-' -> escaped.append("\\-");
            case '\'' -> escaped.append("\\(aq");
            case '`' -> escaped.append("\\(ga");
            case '^' -> escaped.append("\\(ha");
            case '~' -> escaped.append("\\(ti");
            case '…' -> escaped.append("...");
            default -> {
              boolean plain = code < 0x80;
              escaped.append(
                  plain
                      ? Character.toString(code)
                      : "\\[u" + HexFormat.of().withUpperCase().toHexDigits(code, 4) + "]");
            }
          }
        });
    return escaped.toString();
  }
}
