package dev.millrace.service.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import dev.millrace.base.Text;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Problem;
import dev.millrace.net.Catalog;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What `health` and the alerts say about backups. A backup that fails or is overdue makes the
/// store unhealthy only when a schedule has promised it. Thread-safe.
public final class BackupHealth {

  /// Without a schedule, a backup of this age is old.
  private static final Duration OLD = Duration.ofDays(30);

  private final BackupRecords records;
  private final Clock clock;

  public BackupHealth(Catalog catalog, Clock clock) {
    this.records = new BackupRecords(catalog);
    this.clock = clock;
  }

  public List<Problem> problems() {
    return records
        .restored()
        .map(it -> List.of(ofPause(it)))
        .orElseGet(() -> List.copyOf(ofTargets().values()));
  }

  public LedgerReport addTo(LedgerReport report) {
    return new LedgerReport(
        report.redundancy(),
        Stream.concat(report.problems().stream(), problems().stream()).toList());
  }

  public Map<String, String> addTo(Map<String, String> others) {
    Map<String, String> alerts = new TreeMap<>(others);
    ofTargets()
        .forEach((target, problem) ->
            alerts.put("backup/" + URLEncoder.encode(target, UTF_8), problem.what()));
    return alerts;
  }

  private static Problem ofPause(BackupRecords.Restored restored) {
    return restored.nextVolume().isPresent()
        ? new Problem(
            "the files of this restored cluster are not all copied from the backup yet",
            "join its other machines, then run 'millrace backup fill'",
            false)
        : new Problem(
            "this store was restored from a backup and is paused: nothing expires, runs or alerts by itself",
            "check it and 'millrace backup status', then run 'millrace backup resume'",
            true);
  }

  private Map<String, Problem> ofTargets() {
    Optional<Duration> period = records.period();
    List<BackupRecords.StoredTarget> targets = records.targets();
    Map<String, Problem> problems = new TreeMap<>();
    if (targets.isEmpty() && period.isPresent()) {
      problems.put(
          "none",
          new Problem(
              "backups are scheduled, and there is no target",
              "run 'millrace backup init TARGET'",
              false));
    }
    for (BackupRecords.StoredTarget target : targets) {
      Duration age =
          Duration.ofMillis(
              Math.abs(
                  clock.currentMillis() - target.lastGoodMillis().orElse(target.addedMillis())));
      if (target.failure().isPresent()
          || age.compareTo(period.map(it -> it.multipliedBy(2)).orElse(OLD)) > 0) {
        String name = Text.printable(target.address());
        String what =
            target.lastGoodMillis().isEmpty()
                ? "there is no good backup in " + name
                : "the last good backup in " + name + " is " + words(age) + " old";
        problems.put(
            target.address(),
            new Problem(
                what + target.failure().map(why -> " (" + why + ")").orElse(""),
                "remove the cause, and run 'millrace backup run'",
                period.isEmpty()));
      }
    }
    return problems;
  }

  private static String words(Duration age) {
    return age.toDays() > 1
        ? age.toDays() + " days"
        : age.toHours() > 1 ? age.toHours() + " hours" : age.toMinutes() + " min";
  }
}
