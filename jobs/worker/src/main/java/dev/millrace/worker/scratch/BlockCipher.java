package dev.millrace.worker.scratch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts the blocks of one run with AES-256-GCM, under a key that is never stored. Not
/// thread-safe.
///
/// ```
/// record:  counter (8) | encrypted block (4096) | tag (16)
/// ```
///
/// The counter is the nonce, and is new for each write. A record of zeros is a hole in its file,
/// and stands for a block of zeros.

final class BlockCipher {
  static final int BLOCK_BYTES = 4096;

  private static final int TAG_BYTES = 16;

  static final int RECORD_BYTES = Long.BYTES + BLOCK_BYTES + TAG_BYTES;

  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final byte[] HOLE = new byte[RECORD_BYTES];

  private final SecretKeySpec key;
  private final Cipher cipher;
  private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);
  private long counter;

  BlockCipher(SecureRandom random) {
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    this.key = new SecretKeySpec(bytes, "AES");
    try {
      this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has AES-GCM", e);
    }
  }

  /// Encrypts the block with this index into the record with the same index.
  void encrypt(byte[] blocks, byte[] records, int index) {
    int at = index * RECORD_BYTES;
    ByteBuffer.wrap(records).putLong(at, ++counter);
    try {
      begin(Cipher.ENCRYPT_MODE, counter);
      cipher.doFinal(blocks, index * BLOCK_BYTES, BLOCK_BYTES, records, at + Long.BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: a block can't be encrypted", e);
    }
  }

  /// The reverse of [#encrypt].
  ///
  /// @throws IOException when the record is damaged
  void decrypt(byte[] records, byte[] blocks, int index) throws IOException {
    int at = index * RECORD_BYTES;
    if (Arrays.equals(records, at, at + RECORD_BYTES, HOLE, 0, RECORD_BYTES)) {
      Arrays.fill(blocks, index * BLOCK_BYTES, (index + 1) * BLOCK_BYTES, (byte) 0);
      return;
    }
    try {
      begin(Cipher.DECRYPT_MODE, ByteBuffer.wrap(records).getLong(at));
      cipher.doFinal(
          records, at + Long.BYTES, BLOCK_BYTES + TAG_BYTES, blocks, index * BLOCK_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IOException("a block is damaged", e);
    }
  }

  private void begin(int mode, long number) throws GeneralSecurityException {
    cipher.init(
        mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce.putLong(0, number).array()));
  }
}
