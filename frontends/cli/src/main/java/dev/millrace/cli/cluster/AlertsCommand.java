package dev.millrace.cli.cluster;

import dev.millrace.base.ErrorCode;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.EventOperations;
import java.util.List;

/// Sends a test notice through each channel for alerts. It fails unless all accept it.
public final class AlertsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .actions("test")
        .words("test", 1, 1, "Send a test alert to the configured webhook and e-mail recipients")
        .example("millrace alerts test");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    var _ = arguments.action();
    var outcomes = session.call(EventOperations.TEST_ALERTS).channels();

    session.list(
        outcomes,
        new Table("NODE", "CHANNEL", "RESULT"),
        it -> List.of(it.node(), it.channel(), it.sent() ? "sent" : "failed"));
    for (EventOperations.AlertOutcome outcome : outcomes) {
      outcome
          .failure()
          .ifPresent(why ->
              session.report(
                  ErrorCode.IO_ERROR,
                  "alerts of node %s: %s: check the receiver, and [alerts] in millrace.toml"
                      .formatted(outcome.node(), why)));
    }
    if (!session.millrace().remote()) {
      session.remark(
          "no node is running, so real alerts won't be sent until you run 'millrace up'");
    }
  }
}
