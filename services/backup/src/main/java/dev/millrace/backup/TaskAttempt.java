package dev.millrace.backup;

import dev.millrace.backup.snapshot.TaskProgress;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorMessage;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.StartBackupTask;
import dev.millrace.monitoring.backup.BackupRecords;
import dev.millrace.net.duty.Duties;
import dev.millrace.net.duty.Duty;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one attempt of a backup task, such as a backup or a verification, on its own thread. It
/// keeps renewing the task's catalog record, like a lease, which shows the cluster's other master
/// nodes that the task is alive. The work stops if the record no longer belongs to this attempt,
/// because the task was cancelled or taken over. Thread-safe.
///
/// A failure is also recorded against the backup *target* (the place that holds the backups), so
/// that `millrace health` shows it. This is skipped for a dry run, for a restore of files, and for
/// a `forget` request, which only drops specific snapshots.
final class TaskAttempt implements TaskProgress {
  private static final Logger LOG = LoggerFactory.getLogger(TaskAttempt.class);
  private static final Duration STOP_WITHIN = Duration.ofSeconds(10);

  /// The record is renewed once a second. After this many renewals without progress (15 minutes),
  /// the backup target counts as hung. The task then fails, because a running backup keeps the
  /// store's garbage collection suspended.
  private static final int STALLED_RENEWALS = 900;

  private final BackupRecords.RunningTask claim;
  private final TaskRecords tasks;
  private final Runnable ownerCheck;
  private final CountDownLatch ended = new CountDownLatch(1);

  /// The number of renewals since the work last showed progress by calling [#check].
  private final AtomicInteger idleRenewals = new AtomicInteger();

  private final AtomicLong processedBytes = new AtomicLong();
  private final AtomicLong expectedBytes = new AtomicLong();
  private volatile boolean stopped;

  /// @param claim the record with which this attempt claimed the task
  /// @param ownerCheck fails if another store has taken over the target
  TaskAttempt(BackupRecords.RunningTask claim, TaskRecords tasks, Runnable ownerCheck) {
    this.claim = claim;
    this.tasks = tasks;
    this.ownerCheck = ownerCheck;
  }

  /// Starts `work` on a new thread, and records its outcome unless the attempt was stopped.
  ///
  /// @param duties the scheduler for background tasks, which runs the renewals
  void start(Supplier<BackupReport> work, Duties duties) {
    Thread.ofPlatform()
        .daemon()
        .name("millrace-backup")
        .start(() -> {
          LOG.info(
              "event=backup-task-begun task={} action={}",
              claim.task().id(),
              claim.task().request().action());
          try (var _ = duties.start(Duty.BACKUP_RENEWAL, this::renew)) {
            Outcome outcome = outcome(work);
            if (!stopped) {
              StartBackupTask request = claim.task().request();
              boolean recordOnTarget =
                  !request.dryRun().orElse(false) && request.forget().isEmpty();
              outcome
                  .error()
                  .ifPresentOrElse(
                      why -> tasks.fail(claim, why, recordOnTarget),
                      () -> tasks.end(claim, outcome.report(), recordOnTarget));
              LOG.info(
                  "event=backup-task-ended task={} failures={}",
                  claim.task().id(),
                  outcome.report().failures().size());
            }
          } catch (MillraceException e) {
            // The outcome couldn't be recorded. The renewals have ended, so the task will be run
            // again.
            LOG.warn(
                "event=backup-task-unrecorded task={} reason=\"{}\"",
                claim.task().id(),
                e.getMessage());
          } finally {
            ended.countDown();
          }
        });
  }

  /// The result of a task's work.
  ///
  /// @param error the error that stopped the task before it finished
  private record Outcome(BackupReport report, Optional<ErrorMessage> error) {
    static Outcome of(ErrorMessage error) {
      return new Outcome(BackupReport.failed(error.text()), Optional.of(error));
    }
  }

  private static Outcome outcome(Supplier<BackupReport> work) {
    try {
      return new Outcome(work.get(), Optional.empty());
    } catch (MillraceException e) {
      return Outcome.of(ErrorMessage.of(e));
    } catch (RuntimeException e) {
      LOG.error("event=backup-task-failed", e);
      return Outcome.of(
          ErrorMessage.of(
              ErrorCode.BUG,
              "backup: %s: this is a bug, please report it with the node's log"
                  .formatted(Text.printable(e.toString()))));
    }
  }

  private void renew() {
    if (idleRenewals.incrementAndGet() > STALLED_RENEWALS) {
      tasks.fail(
          claim,
          ErrorMessage.of(
              ErrorCode.TIMEOUT,
              "backup: no progress for 15 minutes: check the target's disk or server"),
          /* recordOnTarget= */ true);
    }
    // `tasks.renew` returns false if this is no longer the running attempt, as after that failure.
    if (!stopped && !tasks.renew(claim, processedBytes.get(), expectedBytes.get())) {
      stopped = true;
    }
  }

  @Override
  public void check() {
    idleRenewals.lazySet(0);
    if (stopped) {
      throw new MillraceException(ErrorCode.CANCELLED, "backup: it was stopped: run it again");
    }
  }

  @Override
  public void report(long doneBytes, long totalBytes) {
    processedBytes.lazySet(doneBytes);
    expectedBytes.lazySet(totalBytes);
    check();
  }

  /// Throws if another store has taken over the target, or another attempt has taken over the task,
  /// or the task was cancelled. The work calls this before it writes a snapshot or deletes a file.
  @Override
  public void requireSoleWriter() {
    ownerCheck.run();
    if (tasks.findAttempt(claim).isEmpty()) {
      stopped = true;
    }
    check();
  }

  boolean hasEnded() {
    return ended.getCount() == 0;
  }

  /// Stops the work without marking the task as finished. A thread that is stuck accessing a target
  /// is left running.
  void abandon() {
    stopped = true;
    Waits.uninterrupted(() -> {
      if (!ended.await(STOP_WITHIN.toSeconds(), TimeUnit.SECONDS)) {
        LOG.warn("event=backup-task-hangs task={}", claim.task().id());
      }
    });
  }
}
