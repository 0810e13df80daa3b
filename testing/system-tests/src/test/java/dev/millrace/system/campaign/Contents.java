package dev.millrace.system.campaign;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SplittableRandom;

/// Random contents, and the values that stand for them in histories.
final class Contents {
  /// So many random bytes are never the same twice.
  private static final int LEAST_BYTES = 32;

  private Contents() {}

  /// A third of these are small enough to be stored in the catalog, and a few have several frames.
  static byte[] random(SplittableRandom random) {
    return random(random, random.nextInt(LEAST_BYTES, random.nextInt(20) == 0 ? 400_000 : 12_000));
  }

  static byte[] random(SplittableRandom random, int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    random.nextBytes(bytes);
    return bytes;
  }

  static String md5(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
