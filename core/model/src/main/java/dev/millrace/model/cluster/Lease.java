package dev.millrace.model.cluster;

import java.time.Duration;
import java.util.Optional;

/// Gives one holder the exclusive right to perform a task. The catalog records the holder, but only
/// the leader knows when the lease was last renewed.
///
/// @param epoch increases whenever the holder changes
/// @param holder absent if the lease has been released
/// @param length how long after its last renewal the lease expires
public record Lease(String name, long epoch, Optional<String> holder, Duration length) {
  /// The name of the primary balancer's lease.
  public static final String BALANCER = "balancer";

  public boolean isHeldBy(String candidate) {
    return holder.equals(Optional.of(candidate));
  }
}
