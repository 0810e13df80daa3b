/// Permissions for accessing a storage node's chunks, and the calls that set up transfers.
///
/// Start with `TransferCalls`. A writer leases a volume from the leader, and any reader or writer
/// asks it for a `Grant` for each `ChunkUse`. The grant contains a `ChunkToken`, which the caller
/// presents to the storage node with each request. `PartCalls` spreads popular files over the
/// storage nodes' caches.
@NullMarked
package dev.millrace.wire.access;

import org.jspecify.annotations.NullMarked;
