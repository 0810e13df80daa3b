package dev.millrace.backup;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.restore.ChunkRestore;
import dev.millrace.backup.snapshot.SnapshotWriter;
import dev.millrace.backup.snapshot.TaskProgress;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.monitoring.backup.BackupRecords;
import dev.millrace.net.StorePause;
import dev.millrace.net.VolumeRestorer;
import dev.millrace.records.Records;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `millrace backup fill`. After a cluster's catalog has been restored, this copies the
/// files' contents from the backup target onto the cluster's nodes. It records its progress after
/// each volume, so that it can be resumed.
final class ClusterDataRestore {

  private final SnapshotWriter.Source store;
  private final Repository repository;
  private final TaskProgress progress;
  private final BackupRecords.Restored restored;

  /// The number of chunks that couldn't be restored in this run before the current volume.
  private long missingBefore;

  ClusterDataRestore(SnapshotWriter.Source store, Repository repository, TaskProgress progress) {
    this.store = store;
    this.repository = repository;
    this.progress = progress;
    this.restored = new BackupRecords(store.catalog()).restored().orElseThrow();
  }

  BackupReport run(VolumeRestorer restorer, Path scratch) {
    try (BlobIndex index = BlobIndex.load(repository, scratch, progress::check)) {
      var chunks = new ChunkRestore(index, store.catalog(), store.chunks(), progress);
      Optional<String> missingDataMessage =
          chunks.run(
              restored.nextVolume().orElse(Long.MAX_VALUE),
              restored.lastVolume(),
              restorer,
              volume -> finishVolume(volume, chunks.missing()));
      saveProgress(Optional.empty(), Optional.empty());
      return new BackupReport(
          Optional.of(restored.snapshot()),
          Map.of(),
          List.of(),
          missingDataMessage.stream().toList());
    } catch (MillraceException e) {
      throw e.code() != ErrorCode.VOLUME_FULL
          ? e
          : new MillraceException(
              e.code(),
              "backup fill: a volume does not fit (%s): raise storage.volume-size at all nodes or free space, and run it again"
                  .formatted(e.getMessage()),
              e);
    }
  }

  /// Records that a volume is done. A finished volume is never filled again, so the task fails the
  /// first time that some of a volume's data can't be read from the target. When the user runs it
  /// again, it retries that volume and then continues regardless.
  ///
  /// @param missing the total number of chunks that couldn't be restored so far in this run
  private void finishVolume(long volume, long missing) {
    Optional<String> unreadable = repository.firstUnreadable();
    if (missing > missingBefore
        && unreadable.isPresent()
        && !restored.unreadVolume().equals(Optional.of(volume))) {
      saveProgress(Optional.of(volume), Optional.of(volume));
      throw repository
          .target()
          .failure(
              ErrorCode.IO_ERROR,
              unreadable.get()
                  + " can't be read: check the disk or network share, and run 'millrace backup fill' again. It then continues without what it still can't read");
    }
    missingBefore = missing;
    saveProgress(Optional.of(volume + 1), Optional.empty());
  }

  /// @param nextVolume the volume at which the next run starts, or empty if all are done
  /// @param unreadVolume the volume on which this run has failed, and which the next run therefore
  ///   accepts even if it is incomplete
  private void saveProgress(Optional<Long> nextVolume, Optional<Long> unreadVolume) {
    progress.requireSoleWriter();
    new Records(store.catalog())
        .change(
            BackupRecords.RESTORED.put(
                StorePause.KEY,
                new BackupRecords.Restored(
                    restored.source(),
                    restored.snapshot(),
                    restored.snapshotMillis(),
                    nextVolume,
                    restored.lastVolume(),
                    unreadVolume)));
  }
}
