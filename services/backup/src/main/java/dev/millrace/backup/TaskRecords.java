package dev.millrace.backup;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.BackupOperations.BackupAction;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.BackupTask;
import dev.millrace.client.operation.BackupOperations.StartBackupTask;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.monitoring.backup.BackupRecords;
import dev.millrace.monitoring.backup.BackupRecords.RunningTask;
import dev.millrace.net.Catalog;
import dev.millrace.net.GarbageHold;
import dev.millrace.records.Records;
import dev.millrace.records.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The catalog records of a store's single running backup task and its most recent finished tasks.
/// The running task's record acts as the lock on all backup targets. Thread-safe.
///
/// An *attempt* is one master's execution of a task. If another master takes the task over, the
/// record gets a new attempt id, and the earlier attempt can no longer change it.
///
/// A task that creates a snapshot also pauses garbage collection. It does so with a second record,
/// the *hold*, which is created and deleted together with the running task's record.
final class TaskRecords {

  private static final int MAX_FINISHED_TASKS = 10;

  /// The error details for a task that ran to its end, but found missing, damaged or unreadable
  /// data.
  private static final Optional<ErrorInfo> FINDINGS =
      Optional.of(ErrorInfo.of(ErrorCode.CORRUPT_DATA).with(ErrorInfo.REASON, "findings"));

  private final Records records;

  TaskRecords(Catalog catalog) {
    this.records = new Records(catalog);
  }

  static boolean createsSnapshot(StartBackupTask request) {
    return request.action() == BackupAction.RUN || request.action() == BackupAction.SCHEDULED;
  }

  Optional<Row<RunningTask>> running() {
    return records.get(BackupRecords.RUNNING, BackupRecords.SINGLETON_KEY);
  }

  /// Returns the running task, or else the most recently finished one.
  Optional<BackupTask> latest() {
    return running()
        .map(row -> row.value().task())
        .or(() ->
            records.all(BackupRecords.ENDED, "").reversed().stream().findFirst().map(Row::value));
  }

  /// Returns the task with this id, or fails with `NO_SUCH_RECORD`.
  BackupTask find(String id) {
    return running()
        .map(row -> row.value().task())
        .filter(task -> task.id().equals(id))
        .or(() -> records.value(BackupRecords.ENDED, id))
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.NO_SUCH_RECORD,
                "backup task %s: it is not known, or another one has replaced it: see 'millrace backup status'"
                    .formatted(Text.printable(id))));
  }

  /// Returns the updated record for a target in which a full verification has just found no
  /// problems.
  ///
  /// - The recorded failure is cleared if it came from reading the target (in an earlier
  ///   verification or prune, for example), provided that the latest backup didn't fail.
  /// - Otherwise the target stays failed, because only a successful backup makes up for a failed
  ///   backup. The message is replaced, though, because the advice in it is out of date.
  BackupRecords.StoredTarget afterCleanVerification(BackupRecords.StoredTarget target) {
    if (target.failure().isEmpty()) {
      return target;
    }
    boolean failedInNonBackupTask = target.failedWhileReading();
    // Finished tasks are listed oldest first, so `runFailed` ends up as the outcome of the latest
    // backup run. The loop also checks whether another kind of task reported the recorded failure.
    boolean runFailed = false;
    for (Row<BackupTask> row : records.all(BackupRecords.ENDED, "")) {
      BackupTask task = row.value();
      if (task.request().target().equals(target.address())) {
        Optional<String> failure = task.report().flatMap(it -> it.failures().stream().findFirst());
        if (createsSnapshot(task.request())) {
          runFailed = failure.isPresent();
        } else {
          failedInNonBackupTask |= failure.equals(target.failure());
        }
      }
    }
    return failedInNonBackupTask && !runFailed
        ? target.withFailure(Optional.empty())
        : target.failed(
            ErrorMessage.of(
                    ErrorCode.IO_ERROR, "a backup failed, but a later verification found no damage")
                .with(ErrorInfo.REASON, "verified-after-failure"));
  }

  /// Records the attempt `claim` as the running task.
  ///
  /// @param isAbandoned tests whether the currently recorded task may be replaced
  /// @throws MillraceException `RECORD_EXISTS` if another task is running, or if this task has
  ///   already finished
  void claim(RunningTask claim, Predicate<RunningTask> isAbandoned) {
    String id = claim.task().id();
    Records.retry(() -> {
      Optional<Row<RunningTask>> other = running();
      if (other.filter(row -> !isAbandoned.test(row.value())).isPresent()
          || records.get(BackupRecords.ENDED, id).isPresent()) {
        throw new MillraceException(
            ErrorCode.RECORD_EXISTS,
            "backup: another task is running: wait for it, or stop it with 'millrace backup cancel'");
      }
      // Write the running task's record. In the same change, set the hold if this task needs it, or
      // else delete any hold that an abandoned task has left.
      records.change(
          BackupRecords.RUNNING.createOrReplace(BackupRecords.SINGLETON_KEY, other, claim),
          createsSnapshot(claim.task().request())
              ? BackupRecords.HOLD.put(GarbageHold.KEY, new BackupRecords.Hold(id))
              : BackupRecords.HOLD.delete(GarbageHold.KEY));
    });
  }

  /// Returns an attempt's record, or empty if the attempt has been cancelled or taken over.
  Optional<Row<RunningTask>> findAttempt(RunningTask attempt) {
    return running().filter(row -> row.value().attempt().equals(attempt.attempt()));
  }

  /// Records an attempt's progress. Returns false if it is no longer the running attempt.
  boolean renew(RunningTask attempt, long doneBytes, long totalBytes) {
    Optional<Row<RunningTask>> attemptRecord = findAttempt(attempt);
    var task =
        new BackupTask(
            attempt.task().id(), attempt.task().request(), doneBytes, totalBytes, Optional.empty());
    attemptRecord.ifPresent(row ->
        records.change(
            BackupRecords.RUNNING.replace(
                row, new RunningTask(task, attempt.node(), attempt.attempt()))));
    return attemptRecord.isPresent();
  }

  /// Marks a task as finished, provided that this attempt still owns it.
  ///
  /// @param recordOnTarget whether to also save the report's first failure, if any, in the target's
  ///   record, so that `millrace health` shows it
  void end(RunningTask attempt, BackupReport report, boolean recordOnTarget) {
    end(attempt, report, recordOnTarget, FINDINGS);
  }

  /// Like [#end], for a task that an error has stopped.
  void fail(RunningTask attempt, ErrorMessage why, boolean recordOnTarget) {
    end(attempt, BackupReport.failed(why.text()), recordOnTarget, why.info());
  }

  private void end(
      RunningTask attempt, BackupReport report, boolean recordOnTarget, Optional<ErrorInfo> info) {
    Records.retry(() ->
        findAttempt(attempt)
            .ifPresent(row -> records.change(changesToEnd(row, report, recordOnTarget, info))));
  }

  private List<RecordChange> changesToEnd(
      Row<RunningTask> row, BackupReport report, boolean recordOnTarget, Optional<ErrorInfo> info) {
    BackupTask task = row.value().task();
    List<RecordChange> changes = new ArrayList<>();
    // Finished tasks are listed oldest first. Keep only the newest, leaving room for this one.
    records.all(BackupRecords.ENDED, "").reversed().stream()
        .skip(MAX_FINISHED_TASKS - 1)
        .forEach(old -> changes.add(BackupRecords.ENDED.delete(old.key())));
    changes.add(BackupRecords.RUNNING.delete(row));
    changes.add(BackupRecords.HOLD.delete(GarbageHold.KEY));
    changes.add(
        BackupRecords.ENDED.put(
            task.id(),
            new BackupTask(
                task.id(),
                task.request(),
                task.doneBytes(),
                task.totalBytes(),
                Optional.of(report))));
    // Don't count a failed file restore against the target, because the cause may simply be that
    // the destination already exists.
    if (recordOnTarget
        && task.request().action() != BackupAction.GET
        && !report.failures().isEmpty()) {
      ErrorMessage why = new ErrorMessage(report.failures().getFirst(), info);
      records
          .get(BackupRecords.TARGETS, task.request().target())
          .ifPresent(target ->
              changes.add(BackupRecords.TARGETS.replace(target, target.value().failed(why))));
    }
    return changes;
  }
}
