package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/// Builds a tar archive in memory, with any entries, including ones that no tool would write. Each
/// character of a name stands for one byte.
public final class TestTar {
  /// The modification time of every entry, in seconds.
  public static final long TIME = 1_700_000_000;

  private static final int BLOCK_BYTES = 512;
  private static final int NAME_BYTES = 100;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @CanIgnoreReturnValue
  public TestTar folder(String name) {
    return entry(name, '5', 0755, "", new byte[0]);
  }

  @CanIgnoreReturnValue
  public TestTar file(String name, String text) {
    return file(name, text.getBytes(UTF_8));
  }

  @CanIgnoreReturnValue
  public TestTar file(String name, byte[] content) {
    return entry(name, '0', 0644, "", content);
  }

  @CanIgnoreReturnValue
  public TestTar symlink(String name, String target) {
    return entry(name, '2', 0777, target, new byte[0]);
  }

  @CanIgnoreReturnValue
  public TestTar hardLink(String name, String target) {
    return entry(name, '1', 0644, target, new byte[0]);
  }

  /// Adds an entry of any type. Long names are written as GNU tar writes them.
  @CanIgnoreReturnValue
  public TestTar entry(String name, char type, int mode, String target, byte[] content) {
    if (name.length() > NAME_BYTES) {
      entry("././@LongLink", 'L', 0, "", (name + "\0").getBytes(ISO_8859_1));
    }
    if (target.length() > NAME_BYTES) {
      entry("././@LongLink", 'K', 0, "", (target + "\0").getBytes(ISO_8859_1));
    }
    header(name, type, mode, target, content.length);
    out.writeBytes(content);
    out.writeBytes(new byte[-content.length & (BLOCK_BYTES - 1)]);
    return this;
  }

  /// Adds a header without the content that it announces.
  @CanIgnoreReturnValue
  public TestTar header(String name, char type, int mode, String target, long sizeBytes) {
    String header =
        field(name, NAME_BYTES)
            + "%07o\0%07o\0%07o\0%012o%011o\0".formatted(mode, 0, 0, sizeBytes, TIME)
            + field("", 8)
            + type
            + field(target, NAME_BYTES)
            + "ustar  ";
    byte[] block = field(header, BLOCK_BYTES).getBytes(ISO_8859_1);
    if (block[124] == '0') { // The usual form has eleven digits and a NUL.
      System.arraycopy(block, 125, block, 124, 11);
      block[135] = 0;
    }
    sign(block, 0);
    out.writeBytes(block);
    return this;
  }

  private static String field(String text, int length) {
    return (text + "\0".repeat(length)).substring(0, length);
  }

  /// Corrects the checksum of the header at an offset.
  public static void sign(byte[] archive, int offset) {
    Arrays.fill(archive, offset + 148, offset + 156, (byte) ' ');
    int sum = 0;
    for (int i = 0; i < BLOCK_BYTES; i++) {
      sum += archive[offset + i] & 0xff;
    }
    System.arraycopy("%06o\0".formatted(sum).getBytes(ISO_8859_1), 0, archive, offset + 148, 7);
  }

  /// Returns the archive, including its end marker.
  public byte[] bytes() {
    return Arrays.copyOf(out.toByteArray(), out.size() + 2 * BLOCK_BYTES);
  }
}
