/// Lets commands open stored files by path, through FUSE or else as copies.
///
/// Start with `Views`. For each run it builds a read-only `View` of the inputs or `--with` files,
/// and `MountedView` gives it a local folder in the `ViewMount`, or a `ViewCopy` if FUSE doesn't
/// work. The smallest inputs are copied to a tmpfs by `MemoryInputs` instead. The resulting
/// `RunFiles` lists the folders for the sandbox. After the run, the caller must call its
/// `requireNoFailedReads`, because a command may ignore a failed read.
@NullMarked
package dev.millrace.worker.view;

import org.jspecify.annotations.NullMarked;
