package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.cli.show.WorkJsonViews;
import dev.millrace.model.cluster.BalancerStatus;
import dev.millrace.model.cluster.BalancerStatus.Post;
import java.util.Optional;

/// `millrace balancers` shows the primary balancer, which schedules jobs, and its standby (the
/// *auxiliary*). The epoch increases whenever the primary changes. The command also shows how many
/// outdated commands and reports have been rejected.
public final class BalancersCommand implements Command {
  @Override
  public void run(Arguments arguments, Session session) {
    BalancerStatus status = session.cluster().balancers();
    if (session.json()) {
      session.printJson(WorkJsonViews.balancers(status));
      return;
    }
    Table table = new Table("BALANCER", "NODE", ">PID", ">EPOCH", "SINCE");
    row(table, "primary", status.primary(), session);
    row(table, "auxiliary", status.auxiliary(), session);
    table.print(session.out());
    session.line(
        "refused: %s of former primaries, %s of workers"
            .formatted(
                Printable.count(status.refusedCommands(), "command"),
                Printable.count(status.refusedReports(), "report")));
    if (status.primary().isEmpty()) {
      session.printNotice("jobs are waiting: there is no primary balancer: see 'millrace health'");
    }
  }

  private static void row(Table table, String name, Optional<Post> post, Session session) {
    post.ifPresentOrElse(
        it ->
            table.row(
                name, it.node().brief(), it.pid(), it.epoch(), session.time(it.sinceMillis())),
        () -> table.row(name, "-", "-", "-", "-"));
  }
}
