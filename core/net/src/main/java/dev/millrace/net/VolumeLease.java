package dev.millrace.net;

import dev.millrace.model.Shortfall;
import dev.millrace.model.Volume;
import java.util.Optional;
import java.util.OptionalLong;

/// Permission to write any number of chunks to a volume (a group of chunks that are stored on the
/// same nodes).
///
/// @param untilNanos when the lease expires, by [dev.millrace.base.Clock#nanoTime] of this machine
/// @param shortfall present when the volume is stored on fewer nodes than its policy requires
/// @param logMillis the time of the catalog's log when the lease was granted, for
///   [dev.millrace.model.Manifest#leasedMillis]
public record VolumeLease(
    Volume volume, long untilNanos, Optional<Shortfall> shortfall, OptionalLong logMillis) {}
