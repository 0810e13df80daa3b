package dev.millrace.cli;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.help.CommandPage;
import dev.millrace.cli.help.OptionLine;
import dev.millrace.testkit.GeneratedPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Makes `docs/reference/commands.md` from the commands' own descriptions.
final class CommandReferenceTest {
  private static final String INTRODUCTION =
      """
      # Commands

      This page is generated from the code. To see the same help in a terminal, run \
      `millrace help COMMAND`. See [Running jobs](../jobs.md) for the programs that you can pass to `run`, \
      and [Names](../files.md#names) for how to refer to local and stored files.

      The exit status is 0 on success, 1 on failure and 2 if the command line is invalid. If a signal \
      stops the command, the status is 128 plus the signal number.

      | subject | commands |
      |---|---|
      """;

  private final StringBuilder page = new StringBuilder(INTRODUCTION);
  private final Map<String, String> firstUsers = new HashMap<>();

  @Test
  void theReferencePageIsUpToDate() throws IOException {
    for (Commands.Category category : Commands.CATEGORIES) {
      String links =
          category.commands().stream()
              .map(command -> "[%1$s](#millrace-%1$s)".formatted(command.name()))
              .collect(joining(", "));
      page.append("| %s | %s |\n".formatted(category.title(), links));
    }
    page.append("\n## Options for all commands\n");
    table(Syntax.commonOptionLines());
    for (Commands.Category category : Commands.CATEGORIES) {
      page.append("\n## ").append(category.title()).append('\n');
      category.commands().forEach(command -> command(CommandPages.syntax(command.name()).page()));
    }
    GeneratedPage.check("commands.md", page.toString(), CommandReferenceTest.class);
  }

  private void command(CommandPage command) {
    page.append("\n### millrace ").append(command.name()).append("\n\n");
    page.append(text(command.summary())).append(".\n\n`").append(command.usage()).append("`\n");
    if (!command.words().isEmpty()) {
      page.append("\nArguments: ").append(text(command.wordsText())).append(".\n");
    }
    for (String group :
        command.options().stream().map(OptionLine::group).distinct().sorted().toList()) {
      page.append(group.isEmpty() ? "" : "\n" + text(group) + ":\n");
      options(
          command.name(),
          command.options().stream().filter(option -> option.group().equals(group)).toList());
    }
    if (!command.examples().isEmpty()) {
      page.append("\n```sh\n").append(String.join("\n", command.examples())).append("\n```\n");
    }
  }

  /// Lists a command's options. If it shares several with an earlier command, it links to that one.
  private void options(String command, List<OptionLine> options) {
    List<OptionLine> own = new ArrayList<>(options);
    Map<String, List<OptionLine>> byFirstUser =
        options.stream()
            .collect(
                groupingBy(
                    option ->
                        firstUsers.computeIfAbsent(
                            option.label() + option.explanation(), _ -> command),
                    LinkedHashMap::new,
                    toList()));
    byFirstUser.entrySet().removeIf(it -> it.getKey().equals(command) || it.getValue().size() < 2);
    byFirstUser.values().forEach(own::removeAll);
    if (!own.isEmpty()) {
      table(own);
    }
    byFirstUser.forEach((first, shared) ->
        page.append(
            "\nAs for [%1$s](#millrace-%1$s): %2$s.\n"
                .formatted(
                    first,
                    shared.stream().map(it -> "`" + it.label() + "`").collect(joining(", ")))));
  }

  private void table(List<OptionLine> options) {
    page.append("\n| option | meaning |\n|---|---|\n");
    for (OptionLine option : options) {
      String label = option.label().replace("|", "\\|");
      page.append("| `%s` | %s |\n".formatted(label, text(option.explanation())));
    }
  }

  /// Escapes the characters that Markdown would interpret.
  private static String text(String plain) {
    return plain.replaceAll("[\\\\*|<\\[`$~]", "\\\\$0");
  }
}
