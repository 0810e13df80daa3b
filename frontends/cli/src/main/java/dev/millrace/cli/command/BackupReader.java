package dev.millrace.cli.command;

import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.SnapshotList;
import dev.millrace.local.StopSignal;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// Reads a backup directly in this process, without a running node or store. All failures are
/// thrown as `MillraceException`.
public interface BackupReader {

  /// Receives the progress of a long operation, on any thread. It can throw to cancel the
  /// operation.
  interface ProgressListener {
    /// Reports progress. `totalBytes` is 0 while it is not known.
    void report(long doneBytes, long totalBytes);
  }

  /// A file in a snapshot.
  ///
  /// @param content writes the file's verified bytes to a stream, and throws an unchecked exception
  ///   if the stream fails
  record SavedFile(ObjectInfo version, Consumer<OutputStream> content) {
    public ObjectKey key() {
      return version.key();
    }

    public long sizeBytes() {
      return version.sizeBytes();
    }

    public FileAttributes attributes() {
      return version.file();
    }
  }

  SnapshotList snapshots();

  /// After [#files] has encountered damage, returns the percentage of the backup that the store
  /// must verify in order to find the same damage. It is 0 if the damage has already been recorded
  /// in the backup, and empty if no new damage was encountered.
  Optional<Integer> percentToVerify();

  BackupReport verify(int percent, ProgressListener listener);

  /// Passes each file whose key starts with the name's path to `action`, and returns the snapshot's
  /// ID.
  ///
  /// @param snapshot the snapshot to read, or empty for the newest
  String files(
      Optional<String> snapshot, ObjectName name, StopSignal stop, Consumer<SavedFile> action);

  /// Restores the store into an empty data directory, `home`.
  ///
  /// @param cluster whether to restore only the catalog. The files then stay in the backup until a
  ///   cluster has been started from that directory
  BackupReport restore(
      Optional<String> snapshot,
      Path home,
      boolean cluster,
      NodeAccess.LockTimeout waiting,
      ProgressListener listener);
}
