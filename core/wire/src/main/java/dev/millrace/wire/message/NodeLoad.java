package dev.millrace.wire.message;

/// A node's current load and capacity, as sent in its heartbeats.
///
/// @param freeBytes the free space on its writable disks, excluding their reserved headroom
/// @param mapEpoch the version number of its copy of the cluster map (the list of members)
/// @param requests the number of chunk requests and tasks in progress, excluding repairs
/// @param loadMilli reserved for its CPU utilisation, in thousandths. Nodes always send 0
public record NodeLoad(long freeBytes, long mapEpoch, int requests, int loadMilli) {}
