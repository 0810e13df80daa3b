package dev.millrace.net.pulse;

import dev.millrace.wire.message.Heartbeat;
import dev.millrace.wire.message.HeartbeatCodec;
import java.net.InetSocketAddress;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/// One direction of the pulses between two nodes, for one session key: numbers them, proves them,
/// and measures. For the thread of [Pulses] alone.
final class PulseChannel {
  private final InetSocketAddress address;
  private final Mac key;
  private long sentCount;
  private long lastReceived;
  private long echoedPulse;
  private long echoedPulseNanos;
  private int roundTripMicros;
  private boolean unreachable;

  PulseChannel(InetSocketAddress address, SecretKey key) {
    this.address = address;
    this.key = HeartbeatCodec.signer(key);
  }

  InetSocketAddress address() {
    return address;
  }

  Mac key() {
    return key;
  }

  int roundTripMicros() {
    return roundTripMicros;
  }

  /// The number of the next heartbeat to be sent.
  long count(long now) {
    sentCount++;
    if (Pulses.wantsEcho(sentCount)) {
      echoedPulse = sentCount;
      echoedPulseNanos = now;
    }
    return sentCount;
  }

  /// Checks a datagram that says that it comes from here. One that was heard before is refused, and
  /// so is one that others have overtaken: it has nothing new.
  ///
  /// @return null when it is refused
  HeartbeatCodec.@Nullable Signed accept(byte[] datagram, long now) {
    HeartbeatCodec.Signed signed = HeartbeatCodec.read(datagram, key);
    if (signed == null || signed.sequence() <= lastReceived) {
      return null;
    }
    lastReceived = signed.sequence();
    if (signed.beat() instanceof Heartbeat.Echo echo && echo.answered() == echoedPulse) {
      roundTripMicros = Math.clamp((now - echoedPulseNanos) / 1000, 1, Integer.MAX_VALUE);
    }
    return signed;
  }

  /// Remembers whether it could be sent to.
  ///
  /// @return true when that has changed
  boolean isNow(boolean unreachable) {
    boolean changed = this.unreachable != unreachable;
    this.unreachable = unreachable;
    return changed;
  }
}
