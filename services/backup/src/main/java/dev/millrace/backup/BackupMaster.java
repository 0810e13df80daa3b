package dev.millrace.backup;

import dev.millrace.client.operation.BackupOperations.AddTarget;
import dev.millrace.client.operation.BackupOperations.AddedTarget;
import dev.millrace.client.operation.BackupOperations.BackupTask;
import dev.millrace.client.operation.BackupOperations.OfTarget;
import dev.millrace.client.operation.BackupOperations.SnapshotList;
import dev.millrace.client.operation.SnapshotFileOperations.OfSnapshotFolder;
import dev.millrace.client.operation.SnapshotFileOperations.SnapshotFolder;
import java.util.Optional;

/// The backup operations that must run on a master or a standalone node, because they need both a
/// replica of the catalog and access to the backup target (the destination folder or bucket).
/// Thread-safe.
///
/// A master that can't reach the target fails with `NO_SUCH_FILE` and changes nothing.
public interface BackupMaster {

  /// A request to add a target.
  ///
  /// @param mayCreate whether the target may be created if it doesn't exist. This is false if the
  ///   request was made on another machine, because it may refer to a folder on that machine
  record Addition(AddTarget request, boolean mayCreate) {}

  /// A request to run a task.
  ///
  /// @param replaces the id of an earlier execution of this task that has stopped updating its
  ///   record, and is to be taken over
  record Assignment(BackupTask task, Optional<String> replaces) {}

  AddedTarget add(Addition addition);

  SnapshotList snapshots(OfTarget target);

  SnapshotFolder folder(OfSnapshotFolder request);

  /// Starts a task, or fails with RECORD_EXISTS while another one runs.
  BackupTask start(Assignment assignment);
}
