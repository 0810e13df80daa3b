package dev.millrace.net.storage;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import java.nio.ByteBuffer;

/// The secret from which the keys for chunk tokens are derived. The leading master issues these
/// tokens, which authorize access to chunks on storage nodes.
///
/// @param ofMasters 32 random bytes that only the masters know
/// @param masterKey the number of the current master key
/// @param salt derived from the current master key. A master that was removed from the cluster
///   still knows `ofMasters`, but can't issue tokens once the master key has been rotated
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
