package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.DutyOperations;
import dev.millrace.client.operation.DutyOperations.DutyStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
        duty -> fields(duty),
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

  private static Map<String, @Nullable Object> fields(DutyStatus duty) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("name", duty.name());
    fields.put("node", duty.node());
    fields.put("state", state(duty));
    fields.put("last_success", duty.lastSuccessMillis().map(JsonViews::time).orElse(null));
    fields.put("failures", duty.failures().orElse(null));
    fields.put("last_error", duty.lastError().orElse(null));
    return fields;
  }
}
