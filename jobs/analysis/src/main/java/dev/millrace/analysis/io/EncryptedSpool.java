package dev.millrace.analysis.io;

import dev.millrace.base.BlockInput;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Bytes that are written once, and then read any number of times. Not thread-safe.
///
/// Up to 64 KiB stay in memory. More go to a temporary file, which has no name while it is open.
/// The file is encrypted under a key that only this object has, because it holds patients' data.
public final class EncryptedSpool extends OutputStream {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int KEY_BYTES = 32;

  /// Java uses the processor's instructions for AES only after thousands of calls. Short calls get
  /// there within the first megabytes.
  private static final int SLICE_BYTES = 1 << 10;

  private byte[] buffer = new byte[256];
  private int buffered;
  private long spilledBytes;
  private @Nullable Spill spill;

  private record Spill(FileChannel file, SecretKeySpec key, Cipher writing) {}

  EncryptedSpool() {}

  public long sizeBytes() {
    return spilledBytes + buffered;
  }

  @Override
  public void write(int value) throws IOException {
    makeSpace();
    buffer[buffered++] = (byte) value;
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      makeSpace();
      int n = Math.min(length - done, buffer.length - buffered);
      System.arraycopy(source, offset + done, buffer, buffered, n);
      buffered += n;
      done += n;
    }
  }

  private void makeSpace() throws IOException {
    if (buffered < buffer.length) {
      return;
    }
    if (buffer.length < BUFFER_BYTES) {
      buffer = Arrays.copyOf(buffer, buffer.length * 4);
      return;
    }
    if (spill == null) {
      spill = open();
    }
    ByteBuffer encrypted = crypt(spill.writing(), buffer);
    while (encrypted.hasRemaining()) {
      spill.file().write(encrypted);
    }
    spilledBytes += buffered;
    buffered = 0;
  }

  /// Encrypts or decrypts in place. The cipher would make its own copy of each slice.
  private static ByteBuffer crypt(Cipher cipher, byte[] block) {
    byte[] slice = new byte[SLICE_BYTES];
    try {
      for (int at = 0; at < BUFFER_BYTES; at += SLICE_BYTES) {
        System.arraycopy(block, at, slice, 0, SLICE_BYTES);
        cipher.update(slice, 0, SLICE_BYTES, block, at);
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: counter mode has changed the length", e);
    }
    return ByteBuffer.wrap(block);
  }

  private static Spill open() throws IOException {
    byte[] secret = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(secret);
    var key = new SecretKeySpec(secret, "AES");
    FileChannel file =
        FileChannel.open(
            Files.createTempFile("millrace-analysis-", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    return new Spill(file, key, cipher(key));
  }

  /// Counter mode encrypts and decrypts alike. A key is used for one file, so the counter starts at
  /// 0.
  private static Cipher cipher(SecretKeySpec key) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(new byte[16]));
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: this Java has no AES", e);
    }
  }

  /// Returns all bytes from the beginning. Nothing may be written after this call.
  public InputStream read() {
    Spill from = spill;
    if (from == null) {
      return new ByteArrayInputStream(buffer, 0, buffered);
    }
    Cipher cipher = cipher(from.key());
    return new BlockInput() {
      private final ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);
      private long position;
      private ByteBuffer block = ByteBuffer.allocate(0);

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        if (!block.hasRemaining() && position < sizeBytes()) {
          block = position < spilledBytes ? decrypt() : ByteBuffer.wrap(buffer, 0, buffered);
          position += block.remaining();
        }
        int n = Math.min(length, block.remaining());
        block.get(target, offset, n);
        return n == 0 && length > 0 ? -1 : n;
      }

      private ByteBuffer decrypt() throws IOException {
        encrypted.clear();
        while (encrypted.hasRemaining()) {
          if (from.file().read(encrypted, position + encrypted.position()) < 0) {
            throw new EOFException("a temporary file has become shorter");
          }
        }
        return crypt(cipher, encrypted.array());
      }
    };
  }

  /// Frees the memory and the file. Closing the stream does not, so that it can still be read.
  public void discard() throws IOException {
    buffer = new byte[1];
    buffered = 0;
    spilledBytes = 0;
    if (spill != null) {
      spill.file().close();
      spill = null;
    }
  }
}
