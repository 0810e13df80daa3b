package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.base.ErrorInfo;
import dev.millrace.client.operation.Operation.None;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Backups of the whole store. A target is named by its address: the absolute path of a folder at a
/// master, or `http[s]://HOST[:PORT]/BUCKET[/PREFIX]`.
public final class BackupOperations {

  /// A request to use a target.
  ///
  /// @param variables for an S3 server, by the names of the AWS tools, such as `AWS_ACCESS_KEY_ID`
  /// @param recoveryKey for a target that already has backups of this store
  /// @param disk the name of a disk that takes turns with others at this path
  /// @param keepFiles takes a target over although it records the erasure of files of this store
  public record AddTarget(
      String target,
      Map<String, String> variables,
      Optional<String> recoveryKey,
      Optional<String> disk,
      Optional<Boolean> keepFiles) {
    public AddTarget(String target, Map<String, String> variables, Optional<String> recoveryKey) {
      this(target, variables, recoveryKey, Optional.empty(), Optional.empty());
    }

    @Override
    public String toString() {
      return "AddTarget[" + target + "]";
    }
  }

  /// A target that is ready.
  ///
  /// @param recoveryKey that of a new target. It is not shown again
  public record AddedTarget(String target, Optional<String> recoveryKey, List<String> warnings) {}

  public record OfTarget(String target) {}

  public record OfDisk(String target, String disk) {}

  /// One of the disks that take turns at a target.
  ///
  /// @param readBackMillis when all its data had last been read back
  public record DiskStatus(
      String name, Optional<Long> lastGoodMillis, Optional<Long> readBackMillis) {}

  /// What the store knows of a target.
  ///
  /// @param lastGoodMillis the moment of its newest complete snapshot
  /// @param failure why its last backup failed, or what a verification has found since
  /// @param readBackMillis when all data of one of its disks had last been read back
  /// @param disks empty unless several take turns
  /// @param unerasedDisks the names of the disks that can still give erased files back, also of an
  ///   only one
  /// @param onStoreDisk whether it is known to share a disk with the store
  /// @param errorInfo the code and details of `failure`
  public record TargetStatus(
      String target,
      Optional<Long> lastGoodMillis,
      Optional<String> failure,
      Optional<Long> readBackMillis,
      List<DiskStatus> disks,
      List<String> unerasedDisks,
      boolean onStoreDisk,
      Optional<ErrorInfo> errorInfo) {
    public TargetStatus(
        String target,
        Optional<Long> lastGoodMillis,
        Optional<String> failure,
        Optional<Long> readBackMillis,
        List<DiskStatus> disks,
        List<String> unerasedDisks,
        boolean onStoreDisk) {
      this(
          target,
          lastGoodMillis,
          failure,
          readBackMillis,
          disks,
          unerasedDisks,
          onStoreDisk,
          Optional.empty());
    }

    public TargetStatus(
        String target,
        Optional<Long> lastGoodMillis,
        Optional<String> failure,
        Optional<Long> readBackMillis,
        List<DiskStatus> disks,
        List<String> unerasedDisks) {
      this(target, lastGoodMillis, failure, readBackMillis, disks, unerasedDisks, false);
    }

    public TargetStatus(
        String target,
        Optional<Long> lastGoodMillis,
        Optional<String> failure,
        Optional<Long> readBackMillis,
        List<DiskStatus> disks) {
      this(target, lastGoodMillis, failure, readBackMillis, disks, List.of());
    }

    public TargetStatus(String target, Optional<Long> lastGoodMillis, Optional<String> failure) {
      this(target, lastGoodMillis, failure, Optional.empty(), List.of());
    }
  }

  public enum BackupInterval {
    OFF,
    HOURLY,
    DAILY
  }

  /// When backups are made, and which snapshots stay.
  ///
  /// @param keep such as `7d,4w,12m`. A request without it leaves it as it is
  public record BackupSchedule(BackupInterval interval, Optional<String> keep) {}

  public enum BackupAction {
    RUN,
    VERIFY,
    PRUNE,
    /// Runs, prunes, and verifies a sample.
    SCHEDULED,
    /// Copies the files of a restored cluster from the target.
    FILL,
    /// Puts files of a snapshot back into the store.
    GET
  }

  /// A request for a task.
  ///
  /// @param readPercent the share of the data that a verification reads; absent for all
  /// @param keep what a prune keeps; absent for the rule of the schedule
  /// @param dryRun a prune only says what it would remove
  /// @param forget a prune gives up only the snapshot with this id, which is damaged or of another
  ///   store, or the [#MISSING] ones
  /// @param files what a `GET` puts back
  /// @param force `forget` takes the parts that can't be read for lost
  public record StartBackupTask(
      BackupAction action,
      String target,
      Optional<Integer> readPercent,
      Optional<String> keep,
      Optional<Boolean> dryRun,
      Optional<String> forget,
      Optional<SnapshotFileOperations.GetFiles> files,
      Optional<Boolean> force) {

    /// The snapshots that the store has written, and that have vanished from the target.
    public static final String MISSING = "missing";

    public static StartBackupTask get(String target, SnapshotFileOperations.GetFiles files) {
      return new StartBackupTask(
          BackupAction.GET,
          target,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.of(files),
          Optional.empty());
    }

    public static StartBackupTask forget(String target, String which, boolean force) {
      return new StartBackupTask(
          BackupAction.PRUNE,
          target,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.of(which),
          Optional.empty(),
          force ? Optional.of(true) : Optional.empty());
    }

    public StartBackupTask(
        BackupAction action,
        String target,
        Optional<Integer> readPercent,
        Optional<String> keep,
        Optional<Boolean> dryRun,
        Optional<String> forget) {
      this(action, target, readPercent, keep, dryRun, forget, Optional.empty(), Optional.empty());
    }

    public StartBackupTask(
        BackupAction action, String target, Optional<Integer> readPercent, Optional<String> keep) {
      this(action, target, readPercent, keep, Optional.empty(), Optional.empty());
    }

    public StartBackupTask(BackupAction action, String target) {
      this(action, target, Optional.empty(), Optional.empty());
    }
  }

  /// What a task has done.
  ///
  /// @param snapshot the id of the one that it made or restored
  /// @param figures by names such as `addedBytes`
  /// @param failures empty for a success
  /// @param plan what putting files back does to the store
  public record BackupReport(
      Optional<String> snapshot,
      Map<String, Long> figures,
      List<String> notes,
      List<String> failures,
      Optional<ChangePlan> plan) {
    public BackupReport(
        Optional<String> snapshot,
        Map<String, Long> figures,
        List<String> notes,
        List<String> failures) {
      this(snapshot, figures, notes, failures, Optional.empty());
    }

    public static BackupReport failed(String why) {
      return new BackupReport(Optional.empty(), Map.of(), List.of(), List.of(why));
    }
  }

  /// Work on a target. A store does one task at a time.
  ///
  /// @param totalBytes an estimate; 0 while there is none
  /// @param report present once it has ended
  public record BackupTask(
      String id,
      StartBackupTask request,
      long doneBytes,
      long totalBytes,
      Optional<BackupReport> report) {}

  public record OfBackupTask(String id) {}

  /// A restore that no administrator has confirmed yet.
  ///
  /// @param filled false while the files of a cluster are still to be copied from the target
  /// @param suspended the first thousand of the accounts and the buckets whose access is switched
  ///   off
  public record PausedStore(
      String target,
      String snapshot,
      long snapshotMillis,
      boolean filled,
      List<String> suspended) {}

  /// The backups of the store.
  ///
  /// @param lastGoodMillis the newest of all targets
  /// @param task the one that runs, or else the one that ended last
  public record BackupStatus(
      List<TargetStatus> targets,
      Optional<Long> lastGoodMillis,
      BackupSchedule schedule,
      Optional<BackupTask> task,
      Optional<PausedStore> paused) {}

  /// One moment of the store.
  ///
  /// @param versions of users' files, without delete markers
  /// @param missingChunks those that the store could not read, and the parts that the target has
  ///   lost since, as far as its last task has found them
  public record SnapshotSummary(
      String id,
      String target,
      long createdMillis,
      long versions,
      long sizeBytes,
      long addedBytes,
      long missingChunks) {}

  /// The snapshots of a target, oldest first.
  ///
  /// @param failures one for each snapshot that can't be read
  public record SnapshotList(List<SnapshotSummary> snapshots, List<String> failures) {}

  /// The recovery key and the variables of a target, encrypted under a master key, in base 64.
  public record SealedTarget(
      String target, int masterKeyNumber, String wrappedKey, String variables) {}

  /// A confirmation of a restore.
  ///
  /// @param restoreAccess whether what is [PausedStore#suspended] works again
  /// @param dryRun only says what would expire
  public record ResumeStore(boolean restoreAccess, Optional<Boolean> dryRun) {
    public ResumeStore(boolean restoreAccess) {
      this(restoreAccess, Optional.empty());
    }
  }

  public static final Operation<None, BackupStatus> STATUS =
      Operation.of(
          "backup-status",
          "GET /backup",
          ADMINISTRATOR,
          None.class,
          BackupStatus.class,
          "Shows the backup targets, their last backup times and the schedule");

  public static final Operation<AddTarget, AddedTarget> ADD_TARGET =
      Operation.of(
              "add-backup-target",
              "POST /backup/targets",
              ADMINISTRATOR,
              AddTarget.class,
              AddedTarget.class,
              "Prepares a folder or a bucket for backups")
          .withPassword();

  public static final Operation<OfTarget, None> REMOVE_TARGET =
      Operation.of(
          "remove-backup-target",
          "DELETE /backup/targets",
          ADMINISTRATOR,
          OfTarget.class,
          None.class,
          "Removes a backup target without deleting its backups");

  public static final Operation<OfDisk, None> REMOVE_DISK =
      Operation.of(
          "remove-backup-disk",
          "DELETE /backup/targets/disks",
          ADMINISTRATOR,
          OfDisk.class,
          None.class,
          "Removes a disk from a target's rotation without deleting its backups");

  public static final Operation<OfTarget, AddedTarget> REPLACE_KEY =
      Operation.of(
              "replace-recovery-key",
              "POST /backup/targets/key",
              ADMINISTRATOR,
              OfTarget.class,
              AddedTarget.class,
              "Replaces a target's recovery key. The next backup re-encrypts the target with the new key")
          .withPassword();

  public static final Operation<OfTarget, SealedTarget> SEALED_TARGET =
      Operation.of(
          "sealed-backup-target",
          "GET /backup/targets/sealed",
          ADMINISTRATOR,
          OfTarget.class,
          SealedTarget.class,
          "Returns a target's secrets, encrypted with the master key");

  public static final Operation<OfTarget, SnapshotList> SNAPSHOTS =
      Operation.of(
          "list-snapshots",
          "GET /backup/snapshots",
          ADMINISTRATOR,
          OfTarget.class,
          SnapshotList.class,
          "Lists the snapshots in a target");

  public static final Operation<BackupSchedule, BackupSchedule> SCHEDULE =
      Operation.of(
          "schedule-backups",
          "PUT /backup/schedule",
          ADMINISTRATOR,
          BackupSchedule.class,
          BackupSchedule.class,
          "Sets the backup schedule and snapshot retention");

  public static final Operation<StartBackupTask, BackupTask> START =
      Operation.of(
          "start-backup-task",
          "POST /backup/tasks",
          ADMINISTRATOR,
          StartBackupTask.class,
          BackupTask.class,
          "Starts a backup, verification, prune or file restore. Fails with RECORD_EXISTS if another task is running");

  public static final Operation<OfBackupTask, BackupTask> TASK =
      Operation.of(
          "backup-task",
          "GET /backup/tasks/{id}",
          ADMINISTRATOR,
          OfBackupTask.class,
          BackupTask.class,
          "Shows a backup task, waiting up to half a second for it to finish");

  public static final Operation<OfBackupTask, None> CANCEL =
      Operation.of(
          "cancel-backup-task",
          "DELETE /backup/tasks/{id}",
          ADMINISTRATOR,
          OfBackupTask.class,
          None.class,
          "Cancels a backup task. The next backup reuses the data already copied");

  public static final Operation<ResumeStore, BackupReport> RESUME =
      Operation.of(
          "resume-restored-store",
          "POST /backup/resume",
          ADMINISTRATOR,
          ResumeStore.class,
          BackupReport.class,
          "Confirms a restore and resumes the paused store");

  static final List<Operation<?, ?>> ALL =
      List.of(
          STATUS,
          ADD_TARGET,
          REMOVE_TARGET,
          REMOVE_DISK,
          REPLACE_KEY,
          SEALED_TARGET,
          SNAPSHOTS,
          SCHEDULE,
          START,
          TASK,
          CANCEL,
          RESUME);

  private BackupOperations() {}
}
