package dev.millrace.cli;

import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.help.CommandPage;
import dev.millrace.cli.help.Manual;
import dev.millrace.cli.jobs.ProgramPages;
import java.util.List;
import java.util.Optional;

/// Builds the help pages of commands.
final class CommandPages {
  private CommandPages() {}

  static Syntax syntax(String name) {
    Syntax syntax = new Syntax(name, Commands.summary(name).text());
    Optional.ofNullable(Commands.create(name)).orElseThrow().define(syntax);
    return syntax;
  }

  /// Describes all commands and this machine's programs, for the man page and the completion
  /// scripts. A shell loads those scripts at startup, so this method doesn't wait for a cluster to
  /// list the programs of other nodes.
  static Manual buildManual(Session session) {
    List<CommandPage> commands =
        Commands.names().stream().map(name -> syntax(name).page()).toList();
    return new Manual(commands, Syntax.commonOptionLines(), ProgramPages.ofThisMachine(session));
  }
}
