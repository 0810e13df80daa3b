/// Exposes stored files as a local folder through FUSE, both for users and for the commands of
/// jobs.
///
/// Start with [Mount]. libfuse passes each kernel request to [FuseAdapter], which calls a
/// [FileTree], such as a [BucketTree] over a bucket. Reads go through the [BlockCache]. Writes
/// collect in an [OpenFile]'s local [Spool], which [StoredFolder] stores as a new version on
/// `close` or `fsync`. [InodeMount] is a second implementation, which speaks the kernel's protocol
/// directly to serve an [InodeTree].
///
/// Every call to the store must have a [Deadline], because a program that is blocked on a mount
/// can't be killed. The process must never access its own mount.
@NullMarked
package dev.millrace.mount;

import org.jspecify.annotations.NullMarked;
