package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import dev.millrace.net.trust.Identity;
import java.util.Optional;

/// Tells the messenger which keys belong to cluster members. It is consulted for every message, so
/// that removals and joins take effect immediately. Must not block.
public interface MemberKeys {
  Optional<Identity> findByCurveKey(Bytes curveKey);

  /// Whether non-members may connect to send HELLO. This should be false unless a join token is
  /// outstanding, because every connection consumes memory in this process.
  boolean mayOthersJoin();

  /// Whether this key belongs to a removed node. Such a node may connect, so that it can be told of
  /// its removal.
  default boolean wasRemoved(Bytes curveKey) {
    return false;
  }
}
