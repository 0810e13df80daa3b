/// The places where backups are stored. Start with the `BackupTarget` interface, whose `at` method
/// chooses `FolderTarget` or `S3Target` from the address. An S3 target sends its requests through
/// `S3Folder`, extends object locks with `S3Locks`, and uses `S3Inventory` to reconstruct earlier
/// states.
@NullMarked
package dev.millrace.backup.targets;

import org.jspecify.annotations.NullMarked;
