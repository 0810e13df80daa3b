package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import org.zeromq.ZMQ.Curve;

/// The Curve25519 key pair for a node's ZeroMQ connections. Each key has 32 bytes. `toString`
/// doesn't reveal the keys.
public record CurveKeyPair(Bytes publicKey, Bytes secretKey) {
  public static CurveKeyPair create() {
    Curve.KeyPair pair = Curve.generateKeyPair();
    return new CurveKeyPair(
        Bytes.copyOf(Curve.z85Decode(pair.publicKey)),
        Bytes.copyOf(Curve.z85Decode(pair.secretKey)));
  }

  /// Encodes a key in Z85 (ZeroMQ RFC 32), the format that ZeroMQ libraries in other languages
  /// expect.
  public static String text(Bytes key) {
    return Curve.z85Encode(key.toArray());
  }
}
