package dev.millrace.cli.accounts;

import dev.millrace.base.Clock;
import dev.millrace.base.Durations;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Timestamps;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.AuditOperations;
import dev.millrace.client.operation.AuditOperations.AuditEntry;
import dev.millrace.client.operation.AuditOperations.AuditRule;
import dev.millrace.client.operation.AuditOperations.PruneAudit;
import dev.millrace.client.operation.AuditOperations.ReadAudit;
import dev.millrace.client.operation.AuditOperations.VerifyAudit;
import dev.millrace.client.operation.RecordJson;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Implements `millrace audit`, which shows the audit log (newest first), verifies it, deletes its
/// old entries, or sets how long entries are kept.
public final class AuditCommand implements Command {
  private static final List<String> LISTING_OPTIONS =
      List.of("--user", "--file", "--since", "--until", "--csv");

  @Override
  public void define(Syntax syntax) {
    syntax
        .value("NAME", "Show only actions by this account", "--user")
        .value(
            "BUCKET/KEY",
            "Show only actions on this file or folder, its copies and results derived from it",
            "--file")
        .value(
            "TIME",
            "Show only entries since this time, such as 2026-11-21T08:30:00, or 2h for the last two hours",
            "--since")
        .value(
            "TIME",
            "Show only entries before this time. A date without a time includes that whole day",
            "--until")
        .flag("Print the entries as CSV", "--csv")
        .value("TIME", "Delete all entries older than this time", "--delete-before")
        .value("TIME", "Set how long entries are kept, such as 365d, or forever", "--keep")
        .value(
            "HEAD",
            "verify: check the log against the head (latest hash) printed by an earlier verification",
            "--head")
        // The options of the plain command, and then those of `audit verify`.
        .actions("--user --file --since --until --csv --delete-before --keep", "verify --head")
        .words(
            "[verify]",
            /* fewest= */ 0,
            /* most= */ 1,
            "Use 'verify' to check the log for altered or missing entries")
        .example("millrace audit --user anna --since 7d")
        .example("millrace audit --file ward/bed-1/ --since 2026-01-01 --csv > bed-1.csv")
        .example("millrace audit verify");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    ZoneId zone = session.zone();
    Optional<Long> before =
        arguments.value("--delete-before").map(text -> parseTime(text, zone, /* laterDays= */ 0));
    Optional<String> keep = arguments.value("--keep");
    if (arguments.action().equals("verify")) {
      verify(arguments.value("--head"), session);
    } else if (before.isPresent()) {
      String refusal = "--delete-before applies to all entries: remove %s";
      arguments.rejectIfPresent(LISTING_OPTIONS, refusal);
      arguments.rejectIfPresent(List.of("--keep"), refusal);
      var pruned = session.call(AuditOperations.PRUNE_AUDIT, new PruneAudit(before.get()));
      session.printResult(pruned, "deleted entries: " + pruned.entries());
    } else if (keep.isPresent()) {
      arguments.rejectIfPresent(LISTING_OPTIONS, "--keep applies to all entries: leave out %s");
      // `forever` is parsed as 0, and becomes a rule without a retention period.
      var rule = new AuditRule(arguments.lifetimeMillis("--keep", "forever").filter(it -> it > 0));
      var pruned = session.call(AuditOperations.SET_AUDIT_RULE, rule);
      session.printResult(
          pruned, "entries stay " + keep.get() + "; deleted entries: " + pruned.entries());
    } else {
      show(arguments, zone, session);
    }
  }

  /// Verifies the hash chain that links the log's entries, and prints the result.
  ///
  /// @param head the chain's latest hash as printed by an earlier verification, to check against
  private static void verify(Optional<String> head, Session session) {
    var found = session.call(AuditOperations.VERIFY_AUDIT, new VerifyAudit(head));
    List<String> lines = new ArrayList<>();
    lines.add(
        "the chain is " + (found.intact() ? "intact" : "broken") + "; entries: " + found.entries());
    found.problems().forEach(it -> lines.add("  " + it));
    lines.add("head: " + found.head());
    lines.add(
        "save the head somewhere outside Millrace, and pass it as --head the next time you verify the log");
    lines.add("this check can't prove:");
    found.unproven().forEach(it -> lines.add("  " + it));
    session.printResult(found, String.join("\n", lines));
    if (!found.intact()) {
      session.status(ExitStatus.FAILED);
    }
  }

  private static void show(Arguments arguments, ZoneId zone, Session session) {
    if (arguments.flag("--csv") && session.json()) {
      throw new UsageException("--csv and --json can't be combined: leave one out");
    }
    // Request the first page. A limit of 0 selects the default page size.
    var request =
        new ReadAudit(
            arguments.value("--user"),
            arguments.value("--since").map(text -> parseTime(text, zone, /* laterDays= */ 0)),
            /* after= */ Optional.empty(),
            /* limit= */ 0,
            arguments.value("--file"),
            arguments.value("--until").map(text -> parseTime(text, zone, /* laterDays= */ 1)));
    Stream<AuditEntry> entries =
        AuditOperations.entries(
            request,
            next -> {
              session.stop().check();
              return session.call(AuditOperations.READ_AUDIT, next);
            });
    if (arguments.flag("--csv")) {
      AuditOperations.csv(entries).forEach(session::line);
    } else {
      session.list(entries, RecordJson::fields, entry -> session.line(line(entry, zone)));
    }
  }

  /// Formats an entry. With `--file`, `via` says how an entry about another path relates to that
  /// file, for example as its earlier name or a copy.
  private static String line(AuditEntry entry, ZoneId zone) {
    return Printable.of(
        "%s  %-12s  %-15s  %-16s  %s%s"
            .formatted(
                Printable.time(entry.timeMillis(), zone),
                entry.user(),
                entry.address(),
                entry.action(),
                entry.subject() + entry.via().map(via -> " (" + via + ")").orElse(""),
                entry.count() > 1 ? " (" + entry.count() + " times)" : ""));
  }

  /// Parses a date, a timestamp or an age such as `2h` into epoch milliseconds. A number without a
  /// unit is not treated as an age, because `2025` would then mean about half an hour ago.
  ///
  /// @param laterDays for a date without a time, 0 gives the start of that day, and 1 its end
  private static long parseTime(String text, ZoneId zone, int laterDays) {
    if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
      return Timestamps.parse(text + "T00:00", zone)
          .atZone(zone)
          .plusDays(laterDays)
          .toInstant()
          .toEpochMilli();
    }
    Optional<Duration> age = Durations.parse(text);
    if (age.isEmpty() || text.matches("\\d+")) {
      return Timestamps.parse(text, zone).toEpochMilli();
    }
    return Clock.system().currentMillis() - age.get().toMillis();
  }
}
