/// The storage node, which makes the disks of `dev.millrace.volumes` available to the rest of the
/// system.
///
/// Start with `StorageNode`, which passes chunk reads and writes to the disks. In a cluster,
/// `StorageBackgroundTasks` also starts the node's background work. The leader's commands arrive at
/// `VolumeOrders`, which checks their fencing token and passes them to `StorageVolumes` to open,
/// seal, copy, list or drop a volume. A storage node in a cluster never decides on its own to
/// delete a chunk.
///
/// The `maintenance` package scrubs and collects garbage, and the `cache` package caches popular
/// files.
@NullMarked
package dev.millrace.storage;

import org.jspecify.annotations.NullMarked;
