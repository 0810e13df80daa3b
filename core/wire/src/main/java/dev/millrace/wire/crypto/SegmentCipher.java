package dev.millrace.wire.crypto;

import dev.millrace.base.Check;
import dev.millrace.base.Id128;
import dev.millrace.wire.EncryptedChunk;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/// Encrypts the files of a backup. Such a file is a sequence of *values* (byte strings), each of
/// which can be decrypted on its own. A value is split into segments of 64 KiB, and each segment is
/// followed by its authentication tag. Not thread-safe.
///
/// ```
/// key    HKDF-SHA256(ikm: data key, salt: none, info: purpose ‖ file id), 32 bytes
/// nonce  offset of the segment in the file (8 bytes) ‖ length of the whole value (4 bytes)
/// ```
///
/// AES-256-GCM therefore detects a moved segment or a truncated value. A file id must never be used
/// for two different files.
public final class SegmentCipher {

  /// The plaintext size of every segment except a value's last.
  public static final int SEGMENT_BYTES = 64 << 10;

  private static final int ENCRYPTED_BYTES = SEGMENT_BYTES + EncryptedChunk.TAG_BYTES;

  private final SecretKey key;
  private final Cipher cipher = Primitives.gcm();
  private final ByteBuffer nonce = ByteBuffer.allocate(Primitives.NONCE_BYTES);

  public SegmentCipher(DataKey key, String purpose, Id128 file) {
    this.key = Primitives.derive(key.raw(), purpose, file.high(), file.low());
  }

  public static int encryptedLength(int plainBytes) {
    return plainBytes + Math.ceilDiv(plainBytes, SEGMENT_BYTES) * EncryptedChunk.TAG_BYTES;
  }

  /// Encrypts the `length` bytes (at least one) that start at `plain[from]` as one value.
  ///
  /// @param file the contents of the encrypted file, into which the value is written at `offset`
  public void encrypt(byte[] plain, int from, int length, byte[] file, int offset) {
    Check.that(length > 0, "an empty value");
    try {
      for (int done = 0, at = offset; done < length; done += SEGMENT_BYTES) {
        initialise(Cipher.ENCRYPT_MODE, at, length);
        at += cipher.doFinal(plain, from + done, Math.min(SEGMENT_BYTES, length - done), file, at);
      }
    } catch (GeneralSecurityException e) {
      throw Primitives.cipherFailure(e);
    }
  }

  /// Decrypts a value, or returns empty if it fails authentication.
  ///
  /// @param from where the value starts in `encrypted`
  /// @param offset where the value starts in its file
  public Optional<byte[]> decrypt(byte[] encrypted, int from, int encryptedBytes, int offset) {
    byte[] plain = new byte[plainLength(encryptedBytes)];
    return decrypt(encrypted, from, encryptedBytes, offset, plain)
        ? Optional.of(plain)
        : Optional.empty();
  }

  public static int plainLength(int encryptedBytes) {
    return Math.max(
        0,
        encryptedBytes - Math.ceilDiv(encryptedBytes, ENCRYPTED_BYTES) * EncryptedChunk.TAG_BYTES);
  }

  /// Decrypts a value into the start of `plain`, and returns whether it is intact.
  public boolean decrypt(byte[] encrypted, int from, int encryptedBytes, int offset, byte[] plain) {
    int length = plainLength(encryptedBytes);
    if (length == 0 || encryptedLength(length) != encryptedBytes) {
      return false;
    }
    try {
      for (int done = 0, at = 0; done < encryptedBytes; done += ENCRYPTED_BYTES) {
        initialise(Cipher.DECRYPT_MODE, offset + done, length);
        at +=
            cipher.doFinal(
                encrypted,
                from + done,
                Math.min(ENCRYPTED_BYTES, encryptedBytes - done),
                plain,
                at);
      }
      return true;
    } catch (AEADBadTagException _) {
      return false;
    } catch (GeneralSecurityException e) {
      throw Primitives.cipherFailure(e);
    }
  }

  private void initialise(int mode, int offset, int valueBytes) throws GeneralSecurityException {
    nonce.putLong(0, offset).putInt(Long.BYTES, valueBytes);
    cipher.init(mode, key, new GCMParameterSpec(Primitives.TAG_BITS, nonce.array()));
  }
}
