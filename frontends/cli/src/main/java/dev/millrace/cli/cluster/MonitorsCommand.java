package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Table;
import dev.millrace.client.api.AdminOperations.ListedMonitor;
import dev.millrace.model.cluster.MonitorStatus;
import dev.millrace.model.cluster.ProcessTable;
import java.util.List;

/// `millrace monitors` lists the monitors (the supervisor processes that restart each machine's
/// nodes), each with the nodes that it runs.
public final class MonitorsCommand implements Command {
  @Override
  public void run(Arguments arguments, Session session) {
    List<MonitorStatus> monitors = session.millrace().admin().cluster().monitors();
    if (session.json()) {
      session.printJson(monitors.stream(), ListedMonitor::of);
      return;
    }
    if (monitors.isEmpty()) {
      session.printNotice("no monitor has reported: run 'millrace monitor' on each machine");
      return;
    }
    Table table = new Table("MACHINE", "PROCESS", "STATE", ">PID", ">RESTARTS", "NOTE");
    for (MonitorStatus monitor : monitors) {
      table.row(
          monitor.machine(),
          "monitor",
          monitor.state(),
          pid(monitor.table().pid()),
          "-",
          "at " + monitor.host());
      for (ProcessTable.Entry node : monitor.table().processes()) {
        table.row(
            monitor.machine(),
            node.home(),
            node.state(),
            pid(node.pid()),
            node.restarts(),
            node.note());
      }
    }
    table.print(session.out());
  }

  private static String pid(long pid) {
    return pid == 0 ? "-" : Long.toString(pid);
  }
}
