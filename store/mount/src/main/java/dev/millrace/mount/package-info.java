/// Exposes stored files as a local folder through FUSE, both for users and for the commands of
/// jobs.
///
/// [InodeMount] is the FUSE server. Its [FuseProtocol] passes each kernel request to an
/// [InodeTree]. A [Mount] serves a [FileTree] instead, such as a [BucketTree] over a bucket,
/// through [PathInodes]. Reads go through the [BlockCache]. Writes collect in an [OpenFile]'s local
/// [Spool], which [StoredFolder] stores as a new version on `close` or `fsync`.
///
/// Every call to the store must have a [Deadline], because a program that is blocked on a mount
/// can't be killed. The process must never access its own mount.
@NullMarked
package dev.millrace.mount;

import org.jspecify.annotations.NullMarked;
