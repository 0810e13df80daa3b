package dev.millrace.cli.backup;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.BackupOperations.BackupAction;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.BackupSchedule;
import dev.millrace.client.operation.BackupOperations.BackupStatus;
import dev.millrace.client.operation.BackupOperations.DiskStatus;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import dev.millrace.client.operation.BackupOperations.TargetStatus;
import dev.millrace.client.operation.ChangePlan;
import dev.millrace.client.operation.RecordJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats what the `backup` and `health` commands print about backups.
///
/// Each backup adds a *snapshot* to a *target*, the place where backups are kept. A target may
/// consist of several disks that are used in rotation. A *good* backup is a complete snapshot.
public final class BackupText {

  /// Printed after a restore, which leaves the store paused until an administrator resumes it.
  private static final String PAUSED =
      "The store is paused: expiry, automatic jobs and alerts are on hold. Check your files, review 'millrace backup status' and 'millrace backup resume --dry-run', then run 'millrace backup resume'";

  private BackupText() {}

  /// Returns a human-readable line with the age of the last good backup.
  public static String summary(BackupStatus status, Session session) {
    return "backup: "
        + (status.targets().isEmpty()
            ? "none is set up; get started with 'millrace backup init TARGET'"
            : state(status.lastGoodMillis(), lastVerifiedMillis(status), session));
  }

  private static Optional<Long> lastVerifiedMillis(BackupStatus status) {
    return status.targets().stream().flatMap(it -> it.readBackMillis().stream()).max(Long::compare);
  }

  /// Describes the state of the backups in the whole store, on one target or on one disk.
  ///
  /// @param goodMillis the time of the newest complete snapshot, if there is one
  /// @param readBackMillis when all the data was last read back to verify it, if ever
  private static String state(
      Optional<Long> goodMillis, Optional<Long> readBackMillis, Session session) {
    return lastGood(goodMillis, session)
        + readBackMillis
            .map(it -> "; all data was last verified by " + session.time(it))
            .orElse(goodMillis.isPresent() ? "; not all data has been verified yet" : "");
  }

  static String recoveryKey(String key) {
    return "recovery key: "
        + key
        + "\nStore this key somewhere other than this machine or the backup target. It won't be shown again, and you can't restore the store without it.";
  }

  /// Returns the fields about backups for `health --json`.
  public static JsonFields summaryFields(BackupStatus status) {
    return new JsonFields()
        .with("targets", status.targets().size())
        .with("age_s", status.lastGoodMillis().map(millis -> ageMillis(millis) / 1000))
        .with("read_back_age_s", lastVerifiedMillis(status).map(millis -> ageMillis(millis) / 1000))
        .with("paused", status.paused().isPresent());
  }

  private static long ageMillis(long millis) {
    return Math.max(0, Clock.system().currentMillis() - millis);
  }

  private static String lastGood(Optional<Long> millis, Session session) {
    return millis
        .map(it ->
            "the last good one is %s old (%s)"
                .formatted(Printable.duration(ageMillis(it)), session.time(it)))
        .orElse("none has succeeded yet");
  }

  static String schedule(BackupSchedule schedule) {
    return "schedule: %s, keeps %s"
        .formatted(Printable.word(schedule.interval()), Printable.of(schedule.keep().orElse("")));
  }

  static void printStatus(BackupStatus status, Session session) {
    List<String> lines =
        new ArrayList<>(List.of(summary(status, session), schedule(status.schedule())));
    for (TargetStatus target : status.targets()) {
      lines.add(
          "target "
              + target.target()
              + ": "
              + state(target.lastGoodMillis(), target.readBackMillis(), session));
      for (DiskStatus disk : target.disks()) {
        lines.add(
            "  disk "
                + disk.name()
                + ": "
                + state(disk.lastGoodMillis(), disk.readBackMillis(), session));
      }
      // These disks still hold files that were erased from the store. If the target has only one
      // disk, `disks()` is empty, and the message refers to the target itself.
      for (String disk : target.unerasedDisks()) {
        lines.add(
            "  erased files can still be restored from %s until its next 'millrace backup run' and until any object lock expires"
                .formatted(target.disks().isEmpty() ? "it" : "disk " + disk));
      }
      if (target.onStoreDisk()) {
        lines.add("  it is on the same disk as the store, and would be lost with it");
      }
      target.failure().ifPresent(why -> lines.add("  " + why));
    }
    // A task without a report hasn't finished. If no server is running (`remote()` is false),
    // nothing can be executing the task, so it was interrupted.
    status
        .task()
        .filter(task -> task.report().isEmpty())
        .ifPresent(task ->
            lines.add(
                "%s%s %s, %s so far"
                    .formatted(
                        session.millrace().remote() ? "running: " : "interrupted: ",
                        Printable.word(task.request().action()),
                        task.request().target(),
                        ByteUnits.format(task.doneBytes()))));
    // `suspended()` lists the accounts and bucket permissions that the restore has disabled.
    // `filled()` says whether the files have been copied back from the target.
    status
        .paused()
        .ifPresent(paused -> {
          lines.add(
              "paused: restored from snapshot %s of %s"
                  .formatted(paused.snapshot(), session.time(paused.snapshotMillis())));
          paused.suspended().forEach(label -> lines.add("  switched off: " + label));
          lines.add(
              paused.filled()
                  ? "run 'millrace backup resume' to resume the store, adding --restore-access to re-enable anything listed as switched off"
                  : "run 'millrace backup fill' to copy the files");
        });
    session.printResult(
        status, lines.stream().map(Printable::of).collect(Collectors.joining("\n")));
  }

  static void printSnapshots(List<SnapshotSummary> snapshots, Session session) {
    // A leading `>` right-aligns a column.
    session.list(
        snapshots,
        new Table("SNAPSHOT", "TIME", ">VERSIONS", ">SIZE", ">ADDED", "COMPLETE", "TARGET"),
        it ->
            List.of(
                it.id(),
                session.time(it.createdMillis()),
                it.versions(),
                ByteUnits.format(it.sizeBytes()),
                ByteUnits.format(it.addedBytes()),
                it.missingChunks() == 0 ? "yes" : "no",
                it.target()));
  }

  /// Prints the outcome of a backup task on each target. Failures are also reported as errors.
  ///
  /// @param dryRun whether the task was a prune that only reported what it would remove
  static void printReports(
      BackupAction action, boolean dryRun, Map<String, BackupReport> byTarget, Session session) {
    if (session.json()) {
      session.printJson(
          byTarget.entrySet().stream(),
          it -> new JsonFields().with("target", it.getKey()).withAll(fields(it.getValue())));
    }
    byTarget.forEach((target, report) -> {
      if (!session.json() && report.failures().isEmpty()) {
        session.line(
            Printable.of(target)
                + ": "
                + (dryRun ? describePrunePlan(report) : success(action, report)));
      }
      if (!session.json()) {
        report.notes().forEach(note -> session.line("  " + Printable.of(note)));
      }
      reportFailures(report.failures(), session);
    });
  }

  private static String describePrunePlan(BackupReport report) {
    return "would remove %s, keep %s, and free about %s"
        .formatted(
            count(report, "removedSnapshots", "snapshot"),
            count(report, "keptSnapshots", "snapshot"),
            size(report, "freedBytes"));
  }

  private static String success(BackupAction action, BackupReport report) {
    return switch (action) {
      case RUN, SCHEDULED ->
          "made snapshot %s of %s, and added %s"
              .formatted(
                  report.snapshot().orElse(""), contents(report), size(report, "addedBytes"));
      case VERIFY ->
          "checked %s, read %s, and found no damage"
              .formatted(count(report, "snapshots", "snapshot"), size(report, "readBytes"));
      case PRUNE ->
          "removed %s, kept %s, and freed %s"
              .formatted(
                  count(report, "removedSnapshots", "snapshot"),
                  count(report, "keptSnapshots", "snapshot"),
                  size(report, "freedBytes"));
      case FILL -> "all files are copied\n" + PAUSED;
      case GET -> "put " + contents(report) + " back";
    };
  }

  /// Prints the outcome of restoring a store. The headline starts with "restored snapshot", or with
  /// "restored a part of snapshot" if there were failures. For a cluster, it starts with "restored
  /// the catalog of snapshot", because the files are only copied later, by `backup fill`.
  static void printRestore(BackupReport report, boolean cluster, Session session) {
    String snapshot =
        "snapshot %s of %s, which has %s"
            .formatted(
                report.snapshot().orElse(""),
                session.time(report.figures().getOrDefault("createdMillis", 0L)),
                contents(report));
    List<String> notes = new ArrayList<>(report.notes());
    notes.add(
        cluster
            ? "The files haven't been copied yet. Run 'millrace up --cluster' here, join the other machines, then run 'millrace backup fill'"
            : PAUSED);
    print(
        new BackupReport(report.snapshot(), report.figures(), notes, report.failures()),
        "restored "
            + (cluster ? "the catalog of " : report.failures().isEmpty() ? "" : "a part of ")
            + snapshot,
        session);
  }

  /// Prints the headline, the report's notes, and any warnings about how restoring files affects
  /// the store (`plan()`). With `--json`, prints the report's fields instead.
  static void print(BackupReport report, String headline, Session session) {
    session.printResult(
        fields(report),
        Stream.of(
                Stream.of(headline),
                report.notes().stream(),
                report.plan().stream()
                    .flatMap(it -> it.warnings().stream())
                    .map(ChangePlan.Item::text))
            .flatMap(lines -> lines)
            .map(Printable::of)
            .collect(Collectors.joining("\n")));
    reportFailures(report.failures(), session);
  }

  static void reportFailures(List<String> failures, Session session) {
    failures.forEach(why -> session.report(ErrorCode.IO_ERROR, why));
  }

  private static JsonFields fields(BackupReport report) {
    return new JsonFields()
        .withOptional("snapshot", report.snapshot())
        .withAll(new TreeMap<>(report.figures()))
        .withOptional("plan", report.plan().map(RecordJson::fields))
        .with("notes", report.notes())
        .with("failures", report.failures());
  }

  private static String contents(BackupReport report) {
    return count(report, "versions", "version") + " (" + size(report, "sizeBytes") + ")";
  }

  /// Formats one of the report's named statistics (`figures()`) with a noun, as in `3 snapshots`.
  private static String count(BackupReport report, String figureName, String noun) {
    return Printable.count(report.figures().getOrDefault(figureName, 0L), noun);
  }

  private static String size(BackupReport report, String figureName) {
    return ByteUnits.format(report.figures().getOrDefault(figureName, 0L));
  }
}
