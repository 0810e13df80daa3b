/// The interfaces through which the parts of Millrace call each other, whether in one process or
/// over the network.
///
/// Start with [Catalog], which executes metadata commands and queries, and [ChunkService], which
/// stores chunks on one node. A write leases a volume from [VolumeLeases], finds its members
/// through [StorageNodes], puts the chunk on each of them, and then commits the version to the
/// catalog. [CommandSender] retries commands without executing them twice. The leader manages
/// volumes through [VolumeService], and the balancer runs tasks through [Worker]. All transfers
/// share the memory of one [BufferPool].
@NullMarked
package dev.millrace.net;

import org.jspecify.annotations.NullMarked;
