package dev.millrace.files.uploads;

import dev.millrace.base.Bytes;
import dev.millrace.base.IdSource;
import dev.millrace.base.Limits;
import dev.millrace.content.ResumableMd5;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.EncryptedChunk;
import dev.millrace.wire.crypto.ChunkCipher;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.Arrays;
import java.util.Base64;

/// The encrypted secrets of a resumable upload: the data key for all its parts, and the state of
/// its running MD5 computation. That state contains bytes of the file, so it is encrypted with the
/// chunk cipher, like the small files that are stored in the catalog.
///
/// @param masterKeyNumber the master key that encrypts the data key
/// @param wrappedKey the encrypted data key, in Base64
/// @param sealedAs a random number that stands in for the chunk id that the cipher needs
/// @param md5 the encrypted MD5 state, in Base64
record ResumableUploadSecrets(int masterKeyNumber, String wrappedKey, long sealedAs, String md5) {
  private static final int TAG_BYTES = EncryptedChunk.ENCRYPTED_FRAME_BYTES - Limits.FRAME_BYTES;

  static ResumableUploadSecrets of(
      WrappedKey key, ResumableMd5 md5, MasterKeys keys, IdSource ids) {
    byte[] state = md5.state();
    byte[] encrypted = Arrays.copyOf(state, state.length + TAG_BYTES);
    long sealedAs = ids.random64();
    new ChunkCipher(keys.unwrap(key), ChunkCipher.inlineId(sealedAs), state.length)
        .encryptInPlace(encrypted);
    Base64.Encoder base64 = Base64.getEncoder();
    return new ResumableUploadSecrets(
        key.masterKeyNumber(),
        base64.encodeToString(key.wrapped().toArray()),
        sealedAs,
        base64.encodeToString(encrypted));
  }

  /// Returns the data key wrapped with the current master key, which may be newer than the record.
  WrappedKey dataKey(MasterKeys keys) {
    return keys.rewrap(storedDataKey());
  }

  ResumableMd5 resumeMd5(MasterKeys keys) {
    byte[] encrypted = Base64.getDecoder().decode(md5);
    int stateBytes = encrypted.length - TAG_BYTES;
    new ChunkCipher(keys.unwrap(storedDataKey()), ChunkCipher.inlineId(sealedAs), stateBytes)
        .decryptInPlace(encrypted);
    return ResumableMd5.resume(Arrays.copyOf(encrypted, stateBytes));
  }

  private WrappedKey storedDataKey() {
    return new WrappedKey(masterKeyNumber, Bytes.copyOf(Base64.getDecoder().decode(wrappedKey)));
  }
}
