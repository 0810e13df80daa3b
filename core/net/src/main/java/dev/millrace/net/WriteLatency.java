package dev.millrace.net;

import java.time.Duration;

/// The latency that a node's disk or network link adds to writes.
///
/// @param delay the current latency of a small write
/// @param lasting whether the delay is too long or too steady to be a brief load peak
public record WriteLatency(Duration delay, boolean lasting) {
  public static final WriteLatency NONE = new WriteLatency(Duration.ZERO, false);

  public WriteLatency plus(WriteLatency other) {
    return new WriteLatency(delay.plus(other.delay), lasting || other.lasting);
  }
}
