package dev.millrace.cli.accounts;

import dev.millrace.base.Clock;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Durations;
import dev.millrace.cli.command.Moments;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.AuditOperations;
import dev.millrace.client.operation.AuditOperations.AuditEntry;
import dev.millrace.client.operation.AuditOperations.AuditPage;
import dev.millrace.client.operation.AuditOperations.PruneAudit;
import dev.millrace.client.operation.AuditOperations.ReadAudit;
import dev.millrace.client.operation.RecordJson;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Consumer;

/// Shows the audit log, newest first, or deletes its old entries.
public final class AuditCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("NAME", "Only what this account did", "--user")
        .value(
            "TIME",
            "Only entries from this time on: 2026-11-21T08:30:00, or an age such as 2h",
            "--since")
        .value(
            "TIME",
            "Delete the entries before this time, instead of showing any",
            "--delete-before")
        .example("millrace audit --user anna --since 7d");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    ZoneId zone = session.terminal().surroundings().zone();
    Optional<Long> before = arguments.value("--delete-before").map(text -> millis(text, zone));
    Optional<Long> since = arguments.value("--since").map(text -> millis(text, zone));
    Optional<String> user = arguments.value("--user");
    if (before.isPresent()) {
      if (user.isPresent() || since.isPresent()) {
        throw new UsageException(
            "--delete-before deletes the entries of all: leave out --user and --since");
      }
      var pruned =
          session.millrace().call(AuditOperations.PRUNE_AUDIT, new PruneAudit(before.get()));
      session.answer(RecordJson.fields(pruned), "deleted entries: " + pruned.entries());
    } else if (session.json()) {
      try (JsonOut out = JsonOut.array(session.out())) {
        read(user, since, session, entry -> out.element(RecordJson.fields(entry)));
      }
    } else {
      read(user, since, session, entry -> session.out().line(line(entry, zone)));
    }
  }

  private static void read(
      Optional<String> user, Optional<Long> since, Session session, Consumer<AuditEntry> each) {
    Optional<String> after = Optional.empty();
    do {
      session.stop().check();
      AuditPage page =
          session.millrace().call(AuditOperations.READ_AUDIT, new ReadAudit(user, since, after, 0));
      page.entries().forEach(each);
      after = page.next();
    } while (after.isPresent());
  }

  private static String line(AuditEntry entry, ZoneId zone) {
    return Printable.of(
        "%s  %-12s  %-15s  %-16s  %s%s"
            .formatted(
                Printable.time(entry.timeMillis(), zone),
                entry.user(),
                entry.address(),
                entry.action(),
                entry.subject(),
                entry.count() > 1 ? " (" + entry.count() + " times)" : ""));
  }

  /// A number without a unit is not taken as an age: `2025` would mean the last half hour.
  private static long millis(String text, ZoneId zone) {
    return Durations.parse(text)
        .filter(_ -> !text.matches("\\d+"))
        .map(age -> Clock.system().currentMillis() - age.toMillis())
        .orElseGet(() -> Moments.parse(text, zone).toEpochMilli());
  }
}
