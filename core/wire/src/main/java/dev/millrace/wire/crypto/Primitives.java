package dev.millrace.wire.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// The three cryptographic primitives that this package uses from the JDK: HKDF-SHA256 (RFC 5869),
/// AES-256-GCM (NIST SP 800-38D) with 96-bit nonces and 128-bit tags, and AES-256 key wrap (RFC
/// 3394).
final class Primitives {
  static final int KEY_BYTES = 32;
  static final int NONCE_BYTES = 12;
  static final int TAG_BITS = 128;

  private Primitives() {}

  /// Derives a key with HKDF-SHA256 (extract, then expand). The salt is empty, because the input
  /// keys are already uniformly random.
  ///
  /// @param purpose a label that separates keys for different purposes, ending with its format
  ///   version
  /// @param context selects one key for this purpose, and is encoded as big-endian numbers
  static SecretKey derive(byte[] key, String purpose, long... context) {
    byte[] label = purpose.getBytes(US_ASCII);
    ByteBuffer info = ByteBuffer.allocate(label.length + Long.BYTES * context.length).put(label);
    for (long number : context) {
      info.putLong(number);
    }
    return new SecretKeySpec(hkdf(key, new byte[0], info.array(), KEY_BYTES), "AES");
  }

  static byte[] hkdf(byte[] key, byte[] salt, byte[] info, int length) {
    try {
      HKDFParameterSpec.Builder extract = HKDFParameterSpec.ofExtract().addIKM(key);
      if (salt.length > 0) {
        extract.addSalt(salt);
      }
      return KDF.getInstance(HKDF, ProviderCache.HKDF_PROVIDER)
          .deriveData(extract.thenExpand(info, length));
    } catch (GeneralSecurityException e) {
      throw cipherFailure(e);
    }
  }

  private static final String GCM = "AES/GCM/NoPadding";
  private static final String KEY_WRAP = "AES/KW/NoPadding";
  private static final String HKDF = "HKDF-SHA256";

  /// The number of idle key wrap ciphers that are kept.
  private static final int IDLE_KEY_WRAPS = 64;

  private static final Queue<Cipher> KEY_WRAPS = new ArrayBlockingQueue<>(IDLE_KEY_WRAPS);

  /// Caches the provider that the JDK chose for each algorithm. Searching all providers for every
  /// cipher took 10% of the time of a small get.
  private static final class ProviderCache {
    private static final Provider GCM_PROVIDER = preferred(GCM);
    private static final Provider KEY_WRAP_PROVIDER = preferred(KEY_WRAP);
    private static final String HKDF_PROVIDER = preferredForHkdf();

    private static String preferredForHkdf() {
      try {
        return KDF.getInstance(HKDF).getProviderName();
      } catch (GeneralSecurityException e) {
        throw cipherFailure(e);
      }
    }

    private static Provider preferred(String transformation) {
      try {
        return Cipher.getInstance(transformation).getProvider();
      } catch (GeneralSecurityException e) {
        throw cipherFailure(e);
      }
    }
  }

  /// Creates an AES-GCM cipher. That takes about a microsecond, so create one for each chunk, and
  /// initialise it again for each of the chunk's frames.
  static Cipher gcm() {
    return cipher(GCM, ProviderCache.GCM_PROVIDER);
  }

  interface CipherUse<T> {
    T with(Cipher cipher) throws GeneralSecurityException;
  }

  /// Runs an action with a pooled key wrap cipher, which the action must initialise. A cipher that
  /// fails is not reused. Ciphers are pooled because every small get unwraps a key, and creating a
  /// cipher took as long as the unwrapping.
  static <T> T keyWrap(CipherUse<T> use) throws GeneralSecurityException {
    Cipher pooled = KEY_WRAPS.poll();
    Cipher cipher = pooled != null ? pooled : cipher(KEY_WRAP, ProviderCache.KEY_WRAP_PROVIDER);
    T result = use.with(cipher);
    var _ = KEY_WRAPS.offer(cipher);
    return result;
  }

  private static Cipher cipher(String transformation, Provider provider) {
    try {
      return Cipher.getInstance(transformation, provider);
    } catch (GeneralSecurityException e) {
      throw cipherFailure(e);
    }
  }

  /// The exception for a failure of a primitive. It is a bug in Millrace, or the JDK lacks one of
  /// [#REQUIRED].
  static IllegalStateException cipherFailure(GeneralSecurityException e) {
    return new IllegalStateException("bug: cipher refused: needs a JDK with " + REQUIRED, e);
  }

  /// Algorithms that the JDK must have.
  static final List<String> REQUIRED = List.of(GCM, KEY_WRAP, HKDF);
}
