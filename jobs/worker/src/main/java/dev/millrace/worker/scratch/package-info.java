/// Provides writable folders for commands: a `/tmp` on disk for a command whose temporary files
/// don't fit in memory, and the whole folder tree of a workflow step.
///
/// Start with [dev.millrace.worker.scratch.EncryptedScratch], which keeps one FUSE mount for the
/// worker and gives each run a [dev.millrace.worker.scratch.ScratchTree] in it. A tree keeps its
/// file names in memory, and may begin with stored files, which it reads only on demand.
/// `FileContent` decides where the bytes of a file are kept. They never reach the worker's disk
/// unencrypted.
@NullMarked
package dev.millrace.worker.scratch;

import org.jspecify.annotations.NullMarked;
