/// Runs workflow steps: commands in a container image that see stored files at paths of their
/// choice (their *binds*), and whose changes are published afterwards.
///
/// Start with [dev.millrace.worker.step.StepRun]. It attaches the step's binds from a `Snapshot` to
/// a [dev.millrace.worker.scratch.ScratchTree], and mounts a few of the tree's folders in the
/// sandbox (`MountPoints`). Without FUSE it mounts a `TreeCopy` instead. When the command has
/// ended, `ChangeDetector` compares each writable bind with the snapshot, and
/// [dev.millrace.worker.step.StepWriter] stores the new bytes. `StepRun` then builds the task's
/// report.
///
/// If the store or the disk fails while the command runs, the task must fail. The command only sees
/// an error number, and its files must not be published as if they were complete.
@NullMarked
package dev.millrace.worker.step;

import org.jspecify.annotations.NullMarked;
