/// Runs backups in a live store: the operations, the tasks on the masters, and the schedule.
///
/// Start with `BackupAdmin`, which handles the requests. It passes a task to `BackupScheduler`,
/// which asks a `BackupMaster` to start it. In a cluster, `ClusterBackupMasters` finds a master
/// that can reach the target. There, `LocalBackupMaster` claims the task in `TaskRecords`,
/// `TaskAttempt` keeps the claim alive, and `BackupTaskExecutor` does the work.
///
/// Only one task runs at a time. While it creates a snapshot, garbage collection is on hold.
@NullMarked
package dev.millrace.backup;

import org.jspecify.annotations.NullMarked;
