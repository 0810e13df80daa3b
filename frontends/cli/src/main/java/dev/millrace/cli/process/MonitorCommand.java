package dev.millrace.cli.process;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Supervision;
import dev.millrace.cli.command.Syntax;
import dev.millrace.model.cluster.ProcessTable;
import java.nio.file.Path;
import java.util.List;

/// Implements `millrace monitor`, a supervisor that starts this machine's nodes and restarts them
/// if they exit.
public final class MonitorCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    defineShared(syntax)
        .words(
            "[HOME…]",
            0,
            ProcessTable.MOST_PROCESSES / 2,
            "The data directories of the nodes to run (default: the current home)")
        .example("millrace monitor")
        .example("millrace monitor /srv/first /srv/second --set monitor.gateways=1..3");
  }

  /// Defines the options that `monitor` shares with `local`.
  static Syntax defineShared(Syntax syntax) {
    return syntax
        .value(
            "WHEN",
            "Whether to restart processes that exit: always (default) or never",
            "--restart")
        .values("KEY=VALUE", "Override a millrace.toml setting for every node", "--set");
  }

  static boolean restartsProcesses(Arguments arguments) {
    return arguments.binaryChoice("--restart", "always", "never").orElse(true);
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<Path> homes =
        arguments.words().stream().map(word -> session.path(word).normalize()).distinct().toList();
    var request =
        new Supervision.MonitorRequest(
            session.home(),
            homes.isEmpty() ? List.of(session.home()) : homes,
            restartsProcesses(arguments),
            UpCommand.keyValuePairs(arguments, "--set", "setting"));
    session.access().supervision().monitor(request, session.terminal());
  }
}
