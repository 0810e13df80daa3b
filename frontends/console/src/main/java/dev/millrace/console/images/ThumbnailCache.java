package dev.millrace.console.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Digests;
import dev.millrace.base.LruMap;
import dev.millrace.model.Sha256;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// An in-memory LRU cache of thumbnails or previews. Thread-safe.
///
/// Each entry is encrypted with a key derived from a secret that the cache doesn't keep. The secret
/// comes from the version's row in the catalog, so erasing that row makes the entry unreadable on
/// every gateway without notifying any of them.
///
/// Thumbnails are kept only in memory, so that they never reach a backup.
final class ThumbnailCache {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private record EncryptedEntry(long nonce, Bytes bytes) {}

  private final LruMap<Sha256, EncryptedEntry> entries;
  private final int maxEntryBytes;
  private final AtomicLong nonces = new AtomicLong();

  ThumbnailCache(int maxEntries, int maxEntryBytes) {
    this.entries = new LruMap<>(maxEntries);
    this.maxEntryBytes = maxEntryBytes;
  }

  Optional<byte[]> get(String secret) {
    return entries
        .get(lookupKey(secret))
        .map(it -> crypt(Cipher.DECRYPT_MODE, secret, it.nonce(), it.bytes().toArray()));
  }

  void put(String secret, byte[] jpeg) {
    if (jpeg.length <= maxEntryBytes) {
      long nonce = nonces.incrementAndGet();
      entries.put(
          lookupKey(secret),
          new EncryptedEntry(nonce, Bytes.copyOf(crypt(Cipher.ENCRYPT_MODE, secret, nonce, jpeg))));
    }
  }

  private static Sha256 lookupKey(String secret) {
    return Sha256.of(("name " + secret).getBytes(UTF_8));
  }

  private static byte[] crypt(int mode, String secret, long nonce, byte[] bytes) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(Digests.sha256().digest(("key " + secret).getBytes(UTF_8)), "AES"),
          new GCMParameterSpec(TAG_BITS, ByteBuffer.allocate(NONCE_BYTES).putLong(nonce).array()));
      return cipher.doFinal(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: AES-GCM failed", e);
    }
  }
}
