package dev.millrace.cli.cluster;

import dev.millrace.base.ErrorCode;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.AlertOperations;
import dev.millrace.client.operation.AlertOperations.AlertSettings;
import dev.millrace.client.operation.AlertOperations.ChangeAlertSettings;
import dev.millrace.client.operation.EventOperations;
import java.util.List;
import java.util.Optional;

/// Shows, changes or tests the destinations of alerts. A test fails unless all of them accept it.
public final class AlertsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .actions(
            "test", "show", "set --webhook-stdin --no-webhook --format --email --no-email", "reset")
        .flag("set: read the webhook's URL from standard input", "--webhook-stdin")
        .flag("set: remove the webhook", "--no-webhook")
        .value(
            "FORMAT",
            "set: the webhook's format: slack, teams, discord, google-chat or ntfy",
            "--format")
        .value("ADDRESS", "set: the email address", "--email")
        .flag("set: remove the email address", "--no-email")
        .words(
            "test|show|set|reset",
            1,
            1,
            "'test' sends a test alert, 'show' prints the destinations, 'set' changes them, and 'reset' goes back to those in millrace.toml")
        .example("millrace alerts set --email admin@example.org")
        .example("millrace alerts test");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "show" -> print(session.call(AlertOperations.GET_SETTINGS), session);
      case "set" ->
          print(session.call(AlertOperations.CHANGE_SETTINGS, change(arguments, session)), session);
      case "reset" -> print(session.call(AlertOperations.RESET_SETTINGS), session);
      default -> test(session);
    }
  }

  private static ChangeAlertSettings change(Arguments arguments, Session session) {
    // In the request, an absent value leaves a destination as it is, and "" removes it.
    Optional<String> webhook = Optional.empty();
    Optional<String> email = arguments.value("--email");
    if (arguments.flag("--no-email")) {
      arguments.rejectIfPresent(List.of("--email"), "%s can't be used with --no-email: choose one");
      email = Optional.of("");
    }
    if (arguments.flag("--no-webhook")) {
      arguments.rejectIfPresent(
          List.of("--webhook-stdin"), "%s can't be used with --no-webhook: choose one");
      webhook = Optional.of("");
    } else if (arguments.flag("--webhook-stdin")) {
      webhook = Optional.of(Passwords.firstLine(session.terminal().in()).strip());
      if (webhook.get().isEmpty()) {
        throw new UsageException("standard input is empty: pass the webhook's URL");
      }
    }
    Optional<String> format = arguments.value("--format");
    if (webhook.isEmpty() && format.isEmpty() && email.isEmpty()) {
      throw new UsageException("nothing to set: add --webhook-stdin, --format or --email");
    }
    return new ChangeAlertSettings(webhook, format, email);
  }

  private static void print(AlertSettings settings, Session session) {
    if (session.json()) {
      session.printJson(settings);
      return;
    }
    session.field("webhook", settings.webhookServer().orElse("none"));
    session.field("format", settings.format());
    session.field("email", settings.email().orElse("none"));
    session.field("source", settings.saved() ? "saved by an administrator" : "millrace.toml");
  }

  private static void test(Session session) {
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
                  "alerts of node %s: %s: check the receiver, and 'millrace alerts show'"
                      .formatted(outcome.node(), why)));
    }
    if (!session.millrace().remote()) {
      session.printNotice(
          "no node is running, so real alerts won't be sent until you run 'millrace up'");
    }
  }
}
