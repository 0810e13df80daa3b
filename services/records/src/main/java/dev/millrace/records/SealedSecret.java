package dev.millrace.records;

import dev.millrace.base.Bytes;
import dev.millrace.base.Limits;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.seal.ChunkCipher;
import dev.millrace.wire.seal.MasterKeys;
import java.util.Arrays;
import java.util.Base64;

/// A short secret that is stored in a record, encrypted with its own data key.
///
/// @param wrappedKey the wrapped data key. Like the ciphertext in `sealed`, it is in Base64
public record SealedSecret(int masterKey, String wrappedKey, String sealed) {
  private static final int TAG_BYTES = SealedChunk.SEALED_FRAME_BYTES - Limits.FRAME_BYTES;

  /// Encrypts a secret, whose length must be between one byte and one frame.
  public static SealedSecret of(byte[] secret, MasterKeys keys) {
    WrappedKey key = keys.newDataKey();
    byte[] bytes = Arrays.copyOf(secret, secret.length + TAG_BYTES);
    new ChunkCipher(keys.unwrap(key), ChunkCipher.inlineId(0), secret.length).sealInPlace(bytes);
    Base64.Encoder base64 = Base64.getEncoder();
    return new SealedSecret(
        key.masterKeyNumber(),
        base64.encodeToString(key.wrapped().toArray()),
        base64.encodeToString(bytes));
  }

  public byte[] open(MasterKeys keys) {
    var key = new WrappedKey(masterKey, Bytes.copyOf(Base64.getDecoder().decode(wrappedKey)));
    byte[] bytes = Base64.getDecoder().decode(sealed);
    int length = bytes.length - TAG_BYTES;
    new ChunkCipher(keys.unwrap(key), ChunkCipher.inlineId(0), length).openInPlace(bytes);
    return Arrays.copyOf(bytes, length);
  }
}
