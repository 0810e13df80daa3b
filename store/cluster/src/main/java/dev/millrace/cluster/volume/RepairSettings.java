package dev.millrace.cluster.volume;

import dev.millrace.base.Check;
import java.time.Duration;

/// When and how fast lost copies are replaced.
///
/// @param after how long a node must be lost before its copies are replaced
/// @param bytesPerSecond the maximum rate at which each node sends, and at which it receives, data
///   for repairs, drains, rebalancing and conversions of volumes, or 0 for no limit
public record RepairSettings(Duration after, long bytesPerSecond) {
  public RepairSettings {
    Check.that(
        !after.isNegative() && bytesPerSecond >= 0, "repair after %s at %d", after, bytesPerSecond);
  }
}
