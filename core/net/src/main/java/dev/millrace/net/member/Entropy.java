package dev.millrace.net.member;

import dev.millrace.base.Bytes;
import java.security.SecureRandom;

/// The source of secrets, salts and nonces, which must never be derivable from a seed.
public final class Entropy {
  static final SecureRandom SOURCE = new SecureRandom();

  private static final int SECRET_BYTES = 32;

  private Entropy() {}

  /// 256 random bits.
  public static Bytes secret() {
    byte[] bytes = new byte[SECRET_BYTES];
    SOURCE.nextBytes(bytes);
    return Bytes.copyOf(bytes);
  }
}
