package dev.millrace.workflow.images;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.base.ByteUnits;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.jspecify.annotations.Nullable;

/// Reads an untrusted tar stream as Docker does. Unlike the reader in Commons Compress, it limits
/// the size of extended headers, and preserves names that are not valid UTF-8: each character of a
/// name stands for one byte. Not thread-safe.
///
/// Each entry has a 512-byte header, followed by its content, padded to a multiple of 512 bytes.
/// The header fields that are used here are:
///
/// | Offset | Length | Field |
/// |---|---|---|
/// | 0 | 100 | name |
/// | 100 | 8 | mode |
/// | 124 | 12 | size |
/// | 136 | 12 | modification time |
/// | 156 | 1 | type |
/// | 157 | 100 | link target |
/// | 257 | 6 | `ustar`, if the header has a name prefix |
/// | 345 | 155 | name prefix |
///
/// An entry may be preceded by *extended headers*, whose content overrides its fields: PAX records
/// (type `x`), a GNU long name (`L`), or a GNU long link target (`K`). The overrides are collected
/// in a map named `extended`, under their PAX names.
final class TarScanner {
  private static final int BLOCK_BYTES = 512;
  private static final int MAX_EXTENDED_BYTES = (int) ByteUnits.MIB;
  private static final int MAX_EXTENDED_HEADERS = 8;
  private static final Set<String> PAX_FIELDS = Set.of("path", "linkpath", "size", "mtime");

  enum EntryType {
    FILE,
    FOLDER,
    SYMLINK,
    HARD_LINK,
    /// A device or a named pipe.
    SPECIAL
  }

  /// The header of one tar entry.
  ///
  /// @param target the target of a link
  /// @param sizeBytes zero for anything but a file
  record Entry(
      String name, EntryType type, int mode, long modifiedSeconds, String target, long sizeBytes) {}

  private final InputStream in;
  private final byte[] buffer = new byte[Compression.BUFFER_BYTES];

  /// The stream position after the current entry's content, even if that hasn't been read yet.
  private long offset;

  /// How much of the current entry's content hasn't been read yet.
  private long unreadBytes;

  private boolean oversized;

  TarScanner(InputStream in) {
    this.in = in;
  }

  /// The position of the current entry's content in the stream.
  long contentOffset() {
    return offset - unreadBytes;
  }

  /// Whether [#next] has failed because of an extended header's size.
  boolean foundOversizedHeader() {
    return oversized;
  }

  /// Skips to the next entry, and returns null at the end. Some image builders omit the end marker
  /// and the last file's padding, so neither is required.
  @Nullable Entry next() throws IOException {
    Map<String, String> extended = new HashMap<>();
    for (int headers = 0; headers <= MAX_EXTENDED_HEADERS; headers++) {
      in.skipNBytes(unreadBytes);
      unreadBytes = 0;
      // Skip the padding up to the next block boundary. `-offset & 511` is the distance to it.
      offset += in.readNBytes(buffer, 0, (int) (-offset & (BLOCK_BYTES - 1)));
      byte[] header = in.readNBytes(BLOCK_BYTES);
      offset += header.length;
      // A block of zeros is the end marker. This also matches the empty read at the stream's end.
      if (Arrays.equals(header, new byte[header.length])) {
        return null;
      }
      if (!Compression.isTarHeader(header)) {
        throw ImageErrors.damaged("expected a tar archive: uncompressed, gzip, zstd or bzip2");
      }
      try {
        switch (header[156]) {
          case 'x' -> readPax(extendedHeader(header), extended);
          case 'L' -> extended.put("path", untilNul(extendedHeader(header)));
          case 'K' -> extended.put("linkpath", untilNul(extendedHeader(header)));
          case 'g' -> {
            var _ = extendedHeader(header); // Docker ignores global headers too.
          }
          default -> {
            Entry entry = entry(header, extended);
            unreadBytes = entry.sizeBytes();
            offset = Math.addExact(offset, unreadBytes);
            return entry;
          }
        }
      } catch (IllegalArgumentException | ArithmeticException _) {
        throw ImageErrors.damaged("a tar header has an invalid number");
      }
    }
    throw ImageErrors.damaged("a tar entry has too many extended headers");
  }

  private static Entry entry(byte[] header, Map<String, String> extended) {
    String prefix = text(header, 257, 6).equals("ustar") ? text(header, 345, 155) : "";
    String name =
        extended.getOrDefault(
            "path", (prefix.isEmpty() ? "" : prefix + "/") + text(header, 0, 100));
    String target = extended.getOrDefault("linkpath", text(header, 157, 100));
    if (name.contains("\0") || target.contains("\0")) {
      throw ImageErrors.entry(name, "has a NUL character in its name or target");
    }
    // The oldest tar format has no type (0), and marks a folder only by a final slash. `7` is a
    // "contiguous" file, `3` and `4` are devices, and `6` is a pipe. PAX records can mark any entry
    // as sparse (see `readPax`).
    EntryType type =
        switch (extended.containsKey("sparse") ? 'S' : (char) header[156]) {
          case 0 -> name.endsWith("/") ? EntryType.FOLDER : EntryType.FILE;
          case '0', '7' -> EntryType.FILE;
          case '1' -> EntryType.HARD_LINK;
          case '2' -> EntryType.SYMLINK;
          case '3', '4', '6' -> EntryType.SPECIAL;
          case '5' -> EntryType.FOLDER;
          case 'S' ->
              throw ImageErrors.entry(name, "is a sparse tar entry, which is not supported");
          default -> throw ImageErrors.entry(name, "has an unknown type");
        };
    String size = extended.get("size");
    long sizeBytes = size == null ? number(header, 124, 12) : Long.parseLong(size);
    if (sizeBytes < 0) {
      throw ImageErrors.entry(name, "has a negative size");
    }
    // A PAX time can have a fraction of a second, which is dropped.
    String time = extended.get("mtime");
    long seconds = time == null ? number(header, 136, 12) : Long.parseLong(time.split("\\.", 2)[0]);
    return new Entry(
        name,
        type,
        (int) number(header, 100, 8),
        seconds,
        target,
        type == EntryType.FILE ? sizeBytes : 0);
  }

  private String extendedHeader(byte[] header) throws IOException {
    long size = number(header, 124, 12);
    if (size < 0 || size > MAX_EXTENDED_BYTES) {
      oversized = true;
      throw ImageErrors.damaged(
          "a tar header is larger than " + ByteUnits.format(MAX_EXTENDED_BYTES));
    }
    byte[] content = in.readNBytes((int) size);
    if (content.length < size) {
      throw new EOFException();
    }
    offset += size;
    return new String(content, ISO_8859_1);
  }

  /// Parses a PAX extended header into `extended`. Each record has the form `LENGTH KEY=VALUE\n`,
  /// where the length covers the whole record, as in `14 path=a.txt\n`. Any `GNU.sparse.` key is
  /// stored as `sparse`, so that the entry is rejected.
  private static void readPax(String records, Map<String, String> extended) {
    for (int start = 0; start < records.length(); ) {
      int space = records.indexOf(' ', start);
      int equals = records.indexOf('=', start);
      long end = space < 0 ? 0 : (long) start + Integer.parseInt(records, start, space, 10);
      // The record needs a space and then an `=` before its last character, and must fit the text.
      if (space < 0 || equals < space || equals >= end - 1 || end > records.length()) {
        throw ImageErrors.damaged("a tar header has an invalid PAX record");
      }
      String key = records.substring(space + 1, equals);
      String value = records.substring(equals + 1, (int) end - 1);
      if (key.startsWith("GNU.sparse.")) {
        extended.put("sparse", value);
      } else if (PAX_FIELDS.contains(key) && !value.isEmpty()) {
        extended.put(key, value);
      }
      start = (int) end;
    }
  }

  private static long number(byte[] header, int offset, int length) {
    return TarUtils.parseOctalOrBinary(header, offset, length);
  }

  private static String text(byte[] header, int offset, int length) {
    return untilNul(new String(header, offset, length, ISO_8859_1));
  }

  private static String untilNul(String text) {
    int end = text.indexOf(0);
    return end < 0 ? text : text.substring(0, end);
  }

  /// Copies the current entry's content.
  void copyTo(OutputStream sink) throws IOException {
    while (unreadBytes > 0) {
      int count = in.read(buffer, 0, (int) Math.min(buffer.length, unreadBytes));
      if (count < 0) {
        throw new EOFException();
      }
      sink.write(buffer, 0, count);
      unreadBytes -= count;
    }
  }
}
