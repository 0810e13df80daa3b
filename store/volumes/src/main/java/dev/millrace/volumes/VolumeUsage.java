package dev.millrace.volumes;

import dev.millrace.model.VolumeId;
import dev.millrace.wire.volume.VolumeEpoch;

/// Usage statistics for one volume.
///
/// @param liveBytes the size of the live records
/// @param garbageBytes the size of the dead records that haven't been compacted away. Much of it
///   may already be holes in the files
/// @param damagedChunks the number of chunks that a read or scrub found damaged, and that haven't
///   been repaired or deleted
public record VolumeUsage(
    VolumeId id,
    long chunks,
    long liveBytes,
    long garbageBytes,
    long damagedChunks,
    boolean writable,
    VolumeEpoch epoch) {}
