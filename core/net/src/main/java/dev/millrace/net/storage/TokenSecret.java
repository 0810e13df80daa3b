package dev.millrace.net.storage;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import java.nio.ByteBuffer;

/// The secret from which all chunk token keys are derived.
///
/// @param ofMasters 32 random bytes that only the masters know
/// @param masterKey the number of the current master key
/// @param salt derived from that key, so that a master that was removed before a rotation can't
///   issue tokens
public record TokenSecret(Bytes ofMasters, int masterKey, Bytes salt) {
  /// Creates the token issuer for this secret. `lineage` increases when the catalog is restored or
  /// recovered. It is mixed into the keys, so earlier tokens are no longer valid afterwards.
  TokenIssuer issuer(long lineage, Clock clock) {
    byte[] info =
        ByteBuffer.allocate(salt.length() + Long.BYTES)
            .put(salt.toArray())
            .putLong(lineage)
            .array();
    return new TokenIssuer(Hmac.derive(ofMasters, info), clock);
  }
}
