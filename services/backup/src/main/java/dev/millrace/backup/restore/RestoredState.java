package dev.millrace.backup.restore;

import dev.millrace.backup.format.TargetSecrets;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.Failures;
import dev.millrace.base.IdSource;
import dev.millrace.client.access.Caller;
import dev.millrace.content.erased.ErasedList;
import dev.millrace.erase.RestoredErasures;
import dev.millrace.facade.RestoredAccess;
import dev.millrace.facade.StoredKinds;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.task.JobHistory;
import dev.millrace.monitoring.backup.BackupRecords;
import dev.millrace.monitoring.backup.DiskRecords;
import dev.millrace.monitoring.backup.SnapshotIds;
import dev.millrace.monitoring.backup.StoredDisk;
import dev.millrace.net.Catalog;
import dev.millrace.net.StorePause;
import dev.millrace.records.Records;
import dev.millrace.records.audit.Audit;
import dev.millrace.wire.catalog.KeptOutput;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Prepares a restored catalog before anyone can use it, so that the store neither acts on outdated
/// state nor brings back anything that was revoked or erased.
final class RestoredState {

  private final Catalog catalog;
  private final Records records;
  private final IdSource ids;
  private final Clock clock;

  RestoredState(Catalog catalog, IdSource ids, Clock clock) {
    this.catalog = catalog;
    this.records = new Records(catalog);
    this.ids = ids;
    this.clock = clock;
  }

  /// Pauses the store, gives up its backup targets, stops its unfinished jobs, repeats the erasures
  /// (permanent removals of files) made since the snapshot, and suspends access. Returns notices
  /// for the operator.
  ///
  /// @param restored describes the backup. Storing this record is what pauses the store
  List<String> prepare(BackupRecords.Restored restored, ErasedList erased, MasterKeys keys) {
    List<String> notes = new ArrayList<>();
    records.change(BackupRecords.RESTORED.put(StorePause.KEY, restored));
    disownTargets(restored, keys);
    long stopped = stopJobs();
    if (stopped > 0) {
      notes.add(
          "jobs that were running have been stopped (%s): rerun them with 'millrace retry JOB'"
              .formatted(stopped));
    }
    long discarded = forgetKeptOutput();
    if (discarded > 0) {
      notes.add(
          "failed jobs had kept output for a retry (%s), which backups don't contain: run those jobs again"
              .formatted(discarded));
    }
    long destroyed = RestoredErasures.apply(catalog, erased, keys, ids, clock);
    if (destroyed > 0) {
      notes.add("versions that were erased since the snapshot are left out (" + destroyed + ")");
    }
    new RestoredAccess(catalog, StoredKinds.all()).suspend().ifPresent(notes::add);
    try (var audit = Audit.shortLived(records, clock, ids)) {
      audit.commit(
          Caller.HOME, "restore-backup", restored.source().target() + " " + restored.snapshot());
    }
    return notes;
  }

  /// Gives up ownership of the backup targets, because the original store may still write to them.
  /// They stay registered, because they contain this store's data. A target's `sealed` value is its
  /// encrypted secrets.
  private void disownTargets(BackupRecords.Restored restored, MasterKeys keys) {
    TargetSecrets source = TargetSecrets.decrypt(restored.source(), keys);
    for (BackupRecords.StoredTarget target : new BackupRecords(catalog).targets()) {
      // Mark the restored backup as this target's last success. The snapshot can't contain that
      // fact, because it was taken before the backup finished. The target that was restored from
      // is recognized by its address or, if that has changed, by its recovery key.
      var updatedTarget =
          target.address().equals(restored.source().target())
                  || source.isSameAs(target.sealed(), keys)
              ? target.succeeded(restored.snapshotMillis())
              : target;
      records.change(BackupRecords.TARGETS.put(target.address(), updatedTarget.disowned()));
      // A target has one record per disk, which lists the snapshots that should be on that disk.
      // Forget those snapshots, because the original store may have pruned them since. Keep only
      // the ids of the "held" ones, which another store wrote and which must never be pruned.
      for (StoredDisk disk : new DiskRecords(catalog, clock).disksOf(target.address())) {
        SnapshotIds held = SnapshotIds.NONE.withSnapshotsOfOtherStore(disk.snapshots().held());
        records.change(DiskRecords.put(disk.with(held, disk.lastGoodMillis())));
      }
    }
  }

  /// Updates the failed jobs whose kept output the backup has left out, and returns their number.
  private long forgetKeptOutput() {
    List<KeptOutput> missing =
        KeptOutput.all(catalog::query)
            .filter(it -> CatalogQuery.GetTasks.all(catalog::query, it.job()).findAny().isEmpty())
            .toList();
    // A damaged backup may have lost a job's own row.
    missing.forEach(it ->
        Failures.tolerating(
            ErrorCode.NO_SUCH_JOB, () -> catalog.execute(KeptOutput.discard(it.job()))));
    return missing.size();
  }

  private long stopJobs() {
    List<JobId> unfinished = CatalogQuery.FindJobs.unfinished(catalog::query).map(Job::id).toList();
    for (JobId job : unfinished) {
      catalog.execute(
          new CatalogCommand.EndJob(
              job,
              JobState.FAILED,
              "job: it was still running when the restored backup was taken: run it again with 'millrace retry %s'"
                  .formatted(job),
              List.of(),
              false,
              JobHistory.NONE,
              Optional.of(ErrorInfo.of(ErrorCode.INTERRUPTED))));
    }
    return unfinished.size();
  }
}
