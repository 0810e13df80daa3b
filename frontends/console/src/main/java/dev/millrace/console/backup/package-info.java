/// The pages that set up backups, show their status, and restore files from them.
///
/// Start with [BackupPages], which manages targets and the schedule. To restore files, an
/// administrator browses a snapshot with [SnapshotPages]. [BackupRestoreFlow] then previews the
/// restore with a dry run, and starts it once any warnings are confirmed.
@NullMarked
package dev.millrace.console.backup;

import org.jspecify.annotations.NullMarked;
