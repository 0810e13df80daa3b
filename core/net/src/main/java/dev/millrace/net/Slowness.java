package dev.millrace.net;

import java.time.Duration;

/// The latency that a node's disk or network link adds to writes.
///
/// @param delay the current latency of a small write
/// @param lasting whether the delay is too long or too steady to be a brief load peak
public record Slowness(Duration delay, boolean lasting) {
  public static final Slowness NONE = new Slowness(Duration.ZERO, false);

  public Slowness and(Slowness other) {
    return new Slowness(delay.plus(other.delay), lasting || other.lasting);
  }
}
