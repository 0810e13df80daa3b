package dev.millrace.wire.message;

/// A node's current load and capacity, as sent in its heartbeats.
///
/// @param freeBytes the free space on all its disks, excluding their reserved headroom
/// @param mapEpoch the version number of its copy of the cluster map (the list of members)
/// @param requests the number of requests in progress
/// @param loadMilli its CPU utilisation, in thousandths
public record NodeLoad(long freeBytes, long mapEpoch, int requests, int loadMilli) {}
