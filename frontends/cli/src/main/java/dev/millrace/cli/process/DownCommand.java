package dev.millrace.cli.process;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Supervision;
import dev.millrace.cli.command.Supervision.HomeProcess;
import dev.millrace.cli.show.Printable;
import java.util.List;
import java.util.Map;

/// Implements `millrace down`, which stops the Millrace processes that run on a data directory
/// (home): its node, its monitor (supervisor), or `millrace local`. It refuses if systemd manages
/// one of them.
public final class DownCommand implements Command {
  @Override
  public void run(Arguments arguments, Session session) {
    Supervision supervision = session.access().supervision();
    List<HomeProcess> processes = supervision.processes(session.home());
    processes.stream()
        .flatMap(process -> process.unit().stream())
        .findFirst()
        .ifPresent(unit -> {
          throw new MillraceException(
              ErrorCode.PRECONDITION_FAILED,
              "home %s: the node is managed by systemd, which would restart it: run 'sudo systemctl stop %s'"
                  .formatted(session.home(), unit));
        });
    supervision.stop(processes);
    session.printResult(
        Map.of("stopped", processes.stream().map(HomeProcess::pid).toList()),
        processes.isEmpty()
            ? StatusCommand.nothingRuns(session)
            : "stopped Millrace on " + Printable.of(session.home().toString()));
  }
}
