package dev.millrace.net.heartbeat;

import dev.millrace.wire.message.Heartbeat;
import dev.millrace.wire.message.HeartbeatCodec;
import java.net.InetSocketAddress;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/// The heartbeat ("pulse") state for one peer and session key: sequence numbers, authentication and
/// round-trip time. Masters echo some heartbeats, and the time until the echo gives the round-trip
/// time. Confined to the thread of [HeartbeatService].
final class HeartbeatChannel {
  private final InetSocketAddress address;
  private final Mac key;
  private long sentCount;
  private long lastReceivedSequence;

  /// The sequence number of the latest heartbeat that a master should echo.
  private long echoedHeartbeat;

  /// When that heartbeat was sent.
  private long echoedHeartbeatNanos;

  private int roundTripMicros;
  private boolean unreachable;

  HeartbeatChannel(InetSocketAddress address, SecretKey key) {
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

  /// Allocates the sequence number of the next outgoing heartbeat.
  long nextSequenceNumber(long nowNanos) {
    sentCount++;
    if (HeartbeatService.wantsEcho(sentCount)) {
      echoedHeartbeat = sentCount;
      echoedHeartbeatNanos = nowNanos;
    }
    return sentCount;
  }

  /// Verifies a datagram that claims to come from this peer. Replayed datagrams are rejected, and
  /// so are those overtaken by newer ones, which contain nothing new.
  ///
  /// @return null if the datagram is rejected
  HeartbeatCodec.@Nullable Signed accept(byte[] datagram, long nowNanos) {
    HeartbeatCodec.Signed signed = HeartbeatCodec.read(datagram, key);
    if (signed == null || signed.sequence() <= lastReceivedSequence) {
      return null;
    }
    lastReceivedSequence = signed.sequence();
    if (signed.beat() instanceof Heartbeat.Echo echo && echo.answered() == echoedHeartbeat) {
      roundTripMicros = Math.clamp((nowNanos - echoedHeartbeatNanos) / 1000, 1, Integer.MAX_VALUE);
    }
    return signed;
  }

  /// Records whether the peer is unreachable.
  ///
  /// @return true if that has changed
  boolean updateUnreachable(boolean unreachable) {
    boolean changed = this.unreachable != unreachable;
    this.unreachable = unreachable;
    return changed;
  }
}
