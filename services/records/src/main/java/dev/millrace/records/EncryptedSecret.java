package dev.millrace.records;

import dev.millrace.base.Bytes;
import dev.millrace.base.Limits;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.EncryptedChunk;
import dev.millrace.wire.crypto.ChunkCipher;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.Arrays;
import java.util.Base64;

/// A short secret that is stored in a catalog record, encrypted with its own data key.
///
/// It reuses the cipher for file content, treating the secret as a chunk with a single frame. That
/// cipher needs a chunk id, so every secret uses the placeholder `inlineId(0)`.
///
/// @param masterKey the number of the master key that wraps the data key
/// @param wrappedKey the wrapped data key, in Base64
/// @param sealed the encrypted secret, in Base64
public record EncryptedSecret(int masterKey, String wrappedKey, String sealed) {
  /// The length of the authentication tag, which encryption appends to the secret.
  private static final int TAG_BYTES = EncryptedChunk.ENCRYPTED_FRAME_BYTES - Limits.FRAME_BYTES;

  /// Encrypts a secret, whose length must be between one byte and 128 KiB (one encryption frame).
  public static EncryptedSecret of(byte[] secret, MasterKeys keys) {
    WrappedKey key = keys.newDataKey();
    byte[] bytes = Arrays.copyOf(secret, secret.length + TAG_BYTES);
    new ChunkCipher(keys.unwrap(key), ChunkCipher.inlineId(0), secret.length).encryptInPlace(bytes);
    Base64.Encoder base64 = Base64.getEncoder();
    return new EncryptedSecret(
        key.masterKeyNumber(),
        base64.encodeToString(key.wrapped().toArray()),
        base64.encodeToString(bytes));
  }

  public byte[] decrypt(MasterKeys keys) {
    var key = new WrappedKey(masterKey, Bytes.copyOf(Base64.getDecoder().decode(wrappedKey)));
    byte[] bytes = Base64.getDecoder().decode(sealed);
    int length = bytes.length - TAG_BYTES;
    new ChunkCipher(keys.unwrap(key), ChunkCipher.inlineId(0), length).decryptInPlace(bytes);
    return Arrays.copyOf(bytes, length);
  }
}
