package dev.millrace.cli.buckets;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.EventOperations;
import dev.millrace.client.operation.EventOperations.EventTarget;
import dev.millrace.client.operation.EventOperations.EventTargetName;
import dev.millrace.client.operation.EventOperations.RemoveEventTarget;
import dev.millrace.client.operation.EventOperations.SetEventTarget;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Lists and changes the webhooks to which buckets may send their events.
public final class EventsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.actions(
        "ls", "add NAME URL --token-stdin", "test NAME", "acknowledge NAME", "rm NAME --force");
    syntax
        .flag("add: read the webhook's authentication token from standard input", "--token-stdin")
        .flag("rm: also remove the bucket notifications that use this target", "--force")
        .actionWords("")
        .example("millrace events add lims https://lims.example.org/hook")
        .example("millrace events test lims");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "add" -> add(arguments, session);
      case "test" -> {
        session.call(EventOperations.TEST_TARGET, new EventTargetName(arguments.word(1)));
        session.printResult(
            Map.of("tested", arguments.word(1)), "the receiver has accepted a test event");
      }
      case "acknowledge" -> {
        session.call(EventOperations.ACKNOWLEDGE_LOSS, new EventTargetName(arguments.word(1)));
        session.printResult(
            Map.of("acknowledged", arguments.word(1)), "reset the count of lost events");
      }
      case "rm" -> {
        session.call(
            EventOperations.REMOVE_TARGET,
            new RemoveEventTarget(arguments.word(1), arguments.flag("--force")));
        session.printResult(
            Map.of("removed", arguments.word(1)), "removed target " + arguments.word(1));
      }
      default -> list(session);
    }
  }

  private static void add(Arguments arguments, Session session) {
    Optional<String> token =
        arguments.flag("--token-stdin")
            ? Optional.of(Passwords.firstLine(session.terminal().in()).strip())
            : Optional.empty();
    EventTarget target =
        session.call(
            EventOperations.SET_TARGET,
            new SetEventTarget(arguments.word(1), arguments.word(2), token));
    session.printResult(
        target, "buckets can send events to " + target.server() + " as " + target.arn());
  }

  private static void list(Session session) {
    List<EventTarget> targets = session.call(EventOperations.LIST_TARGETS).targets();
    session.list(
        targets,
        new Table("NAME", "ARN", "SERVER", ">WAITING", ">LOST", "BUCKETS", "FAILURE"),
        target ->
            List.of(
                target.name(),
                target.arn(),
                target.server(),
                target.waiting(),
                target.lost(),
                target.buckets().stream().map(BucketName::value).collect(Collectors.joining(",")),
                target.failure().orElse("")));
    if (!session.millrace().remote() && targets.stream().anyMatch(target -> target.waiting() > 0)) {
      session.printNotice(
          "no node is running, so events won't be sent until you run 'millrace up'");
    }
  }
}
