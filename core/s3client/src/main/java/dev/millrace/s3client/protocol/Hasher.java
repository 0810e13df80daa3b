package dev.millrace.s3client.protocol;

import dev.millrace.base.Bytes;
import dev.millrace.base.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.Checksum;

/// A common interface for computing a digest or a CRC incrementally. Not thread-safe.
public interface Hasher {
  void update(byte[] bytes, int offset, int length);

  /// Returns the value in big-endian order. Call it only once.
  byte[] finish();

  /// The digest with this name in the JDK.
  static Hasher digest(String name) {
    MessageDigest digest = Digests.forAlgorithm(name);
    return new Hasher() {
      @Override
      public void update(byte[] bytes, int offset, int length) {
        digest.update(bytes, offset, length);
      }

      @Override
      public byte[] finish() {
        return digest.digest();
      }
    };
  }

  /// A CRC whose value has `sizeBytes` bytes.
  static Hasher crc(Checksum crc, int sizeBytes) {
    return new Hasher() {
      @Override
      public void update(byte[] bytes, int offset, int length) {
        crc.update(bytes, offset, length);
      }

      @Override
      public byte[] finish() {
        byte[] all = ByteBuffer.allocate(Long.BYTES).putLong(crc.getValue()).array();
        return Arrays.copyOfRange(all, Long.BYTES - sizeBytes, Long.BYTES);
      }
    };
  }

  /// Adds the final bytes, and returns the value.
  default byte[] finish(byte[] last) {
    update(last, 0, last.length);
    return finish();
  }

  /// Adds the final bytes, and returns the value.
  default byte[] finish(Bytes last) {
    byte[] buffer = new byte[Math.clamp(last.length(), 1, 64 << 10)];
    try (InputStream in = last.stream()) {
      for (int count; (count = in.read(buffer)) > 0; ) {
        update(buffer, 0, count);
      }
    } catch (IOException e) {
      throw new IllegalStateException("bug: bytes in memory can be read", e);
    }
    return finish();
  }
}
