package dev.millrace.cli;

import dev.millrace.base.Clock;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ProductVersion;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.help.ManPage;
import dev.millrace.cli.help.PageText;
import dev.millrace.cli.help.ProgramPage;
import dev.millrace.cli.jobs.ProgramPages;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/// Explains commands and programs.
final class HelpCommand implements Command {
  private static final String RUN = "run";

  @Override
  public void define(Syntax syntax) {
    syntax
        .flag("Print the man page. To read it, run: millrace help --man | man -l -", "--man")
        .words(
            "[COMMAND|PROGRAM]",
            0,
            2,
            "A command or program, such as get, sort, 'run sort' or 'run --exec'. Omit it to list all commands")
        .example("millrace help run sort");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<String> words = arguments.words();
    if (arguments.flag("--man")) {
      String today =
          LocalDate.ofInstant(Instant.ofEpochMilli(Clock.system().currentMillis()), ZoneOffset.UTC)
              .toString();
      show(session, ManPage.of(CommandPages.buildManual(session), ProductVersion.current(), today));
    } else if (words.isEmpty()) {
      show(session, overview());
    } else if (words.size() == 2 && words.getFirst().equals(RUN)) {
      show(session, ProgramPages.text(words.get(1), session));
    } else {
      show(session, page(words.getFirst(), session));
    }
  }

  private static String page(String name, Session session) {
    if (Commands.names().contains(name)) {
      return page(name);
    }
    Optional<ProgramPage> program = ProgramPages.find(name, session);
    if (program.isEmpty()) {
      String suggestion = CommandSuggestion.suggestion(name, session.access());
      throw new UsageException("no command or program '" + Text.printable(name) + "'" + suggestion);
    }
    return PageText.of(program.get());
  }

  /// The help page of a command.
  static String page(String name) {
    return PageText.of(CommandPages.syntax(name).page(), Syntax.commonOptionLines());
  }

  private static String overview() {
    StringBuilder text =
        new StringBuilder(
            "Millrace stores files and runs programs on the machines where the data is.\n");
    for (Commands.Category category : Commands.CATEGORIES) {
      text.append('\n').append(category.title()).append(":\n");
      for (Commands.Summary summary : category.commands()) {
        String call = summary.name() + " " + summary.arguments();
        text.append(String.format("  millrace %-26s %s%n", call, summary.text()));
      }
    }
    return text.append("\nOptions for all commands:\n")
        .append(PageText.of(Syntax.commonOptionLines()))
        .append(
            "\nRun 'millrace help COMMAND' for help with a command, or 'millrace run' to list the programs.\nYou can write the name of a stored file as BUCKET/KEY or mr://BUCKET/KEY.")
        .toString();
  }

  private static void show(Session session, String text) {
    session.line(text.stripTrailing());
  }
}
