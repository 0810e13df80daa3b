/// The `millrace backup` command. Start with `BackupCommand`, which dispatches to `BackupActions`.
/// Long actions such as `run` and `prune` run as tasks in the store, and `TaskFollower` waits for
/// them. Actions that must work without the store, such as `restore`, read the target in this
/// process through a `BackupReader`. `BackupText` prints the results.
@NullMarked
package dev.millrace.cli.backup;

import org.jspecify.annotations.NullMarked;
