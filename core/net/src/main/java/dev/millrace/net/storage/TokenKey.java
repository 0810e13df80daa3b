package dev.millrace.net.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.wire.access.ChunkToken;
import dev.millrace.wire.access.Grant;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;

/// The key that signs chunk access tokens, which one storage node shares with the masters for an
/// hour. Its holder can issue tokens for that node only. `toString` doesn't reveal the key.
///
/// @param value 32 bytes
public record TokenKey(Bytes value) {
  private static final byte[] PROOF = "proof".getBytes(US_ASCII);

  public TokenKey {
    Check.that(value.length() == Hmac.BYTES, "key of %d bytes", value.length());
  }

  /// Signs a token by appending its HMAC. Returns a grant, which is the signed token together with
  /// the proof key that its holder uses to sign requests.
  Grant grant(ChunkToken token) {
    byte[] payload = token.encode();
    byte[] signedToken = Arrays.copyOf(payload, ChunkToken.ENCODED_BYTES + Hmac.BYTES);
    System.arraycopy(Hmac.of(value, payload), 0, signedToken, payload.length, Hmac.BYTES);
    return granted(signedToken);
  }

  /// Verifies a token that a caller has presented, and reconstructs its grant. Returns empty if the
  /// token wasn't signed with this key.
  Optional<Grant> verify(Bytes token) {
    byte[] signedToken = token.toArray();
    if (signedToken.length != ChunkToken.ENCODED_BYTES + Hmac.BYTES) {
      return Optional.empty();
    }
    byte[] payload = Arrays.copyOf(signedToken, ChunkToken.ENCODED_BYTES);
    byte[] mac = Arrays.copyOfRange(signedToken, ChunkToken.ENCODED_BYTES, signedToken.length);
    return MessageDigest.isEqual(Hmac.of(value, payload), mac)
        ? Optional.of(granted(signedToken))
        : Optional.empty();
  }

  /// Derives the proof key from the signed token. The storage node can repeat this derivation, so
  /// requests carry only the token, never the proof key.
  private Grant granted(byte[] signedToken) {
    return new Grant(Bytes.copyOf(signedToken), Bytes.copyOf(Hmac.of(value, signedToken, PROOF)));
  }
}
