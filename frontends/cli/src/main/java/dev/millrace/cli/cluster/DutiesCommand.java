package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.DutyOperations;
import dev.millrace.client.operation.DutyOperations.DutyStatus;
import java.util.List;

/// Lists the background tasks (duties) of all nodes.
public final class DutiesCommand implements Command {

  @Override
  public void define(Syntax syntax) {
    syntax.example("millrace duties --json");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    session.list(
        session.call(DutyOperations.LIST_DUTIES).duties().stream(),
        DutiesCommand::fields,
        new Table("NODE", "DUTY", "STATE", "LAST SUCCESS", ">FAILURES", "LAST ERROR"),
        duty ->
            List.of(
                duty.node(),
                duty.name(),
                state(duty),
                duty.lastSuccessMillis().map(session::time).orElse("-"),
                duty.failures().map(String::valueOf).orElse("-"),
                duty.lastError().orElse("-")));
    if (!session.json() && !session.millrace().remote()) {
      session.printNotice(
          "no node is running, so most background tasks won't run until you start one with 'millrace up'");
    }
  }

  private static String state(DutyStatus duty) {
    return duty.overdue().orElse(false) ? "overdue" : Printable.word(duty.state());
  }

  private static JsonFields fields(DutyStatus duty) {
    return new JsonFields()
        .with("name", duty.name())
        .with("node", duty.node())
        .with("state", state(duty))
        .with("last_success", duty.lastSuccessMillis().map(JsonViews::time))
        .with("failures", duty.failures())
        .with("last_error", duty.lastError());
  }
}
