package dev.millrace.catalog.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.wire.Crc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/// Parses one segment file of the Raft log without using Ratis, the library that wrote it, so that
/// damage can be told apart from a write that a crash interrupted (a *torn* write). The layout is
/// that of `SegmentedRaftLogFormat` in Ratis 3.3.0:
///
/// ```
/// | "RaftLog1" | entry | entry | ... | 00 00 00 ... |
/// entry: | length, varint | LogEntryProto | CRC32C of the two, 4 bytes big-endian |
/// ```
///
/// The trailing zeros are preallocated space. An entry never begins with a zero byte.
final class SegmentFile {
  private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);
  private static final int CRC_BYTES = 4;
  private static final int VARINT_MAX_BYTES = 5;

  /// The unit that a disk writes atomically. After a power cut, a sector has either its old or its
  /// new contents.
  private static final int SECTOR_BYTES = 512;

  /// The protobuf tag for field 1 (the term). Every entry begins with it, because terms start at 1
  /// and so are never omitted.
  private static final byte TERM_TAG = 0x08;

  private final Path path;
  private final byte[] bytes;

  SegmentFile(Path path) throws IOException {
    this.path = path;
    this.bytes = Files.readAllBytes(path);
  }

  Path path() {
    return path;
  }

  int length() {
    return bytes.length;
  }

  int headerLength() {
    return HEADER.length;
  }

  boolean headerIntact() {
    return bytes.length >= HEADER.length
        && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length);
  }

  /// Whether the file was created but never fully initialized: it is empty, or has a partial header
  /// followed by zeros.
  boolean neverWritten() {
    int matching = 0;
    while (matching < Math.min(bytes.length, HEADER.length)
        && bytes[matching] == HEADER[matching]) {
      matching++;
    }
    return zerosFrom(matching) && matching < HEADER.length;
  }

  boolean zerosFrom(int offset) {
    return zeros(offset, bytes.length);
  }

  /// An intact entry.
  ///
  /// @param end the offset after it
  /// @param hasCommands whether it holds catalog commands, rather than Raft's own bookkeeping
  record Entry(long term, long index, int end, boolean hasCommands) {}

  /// The entry at an offset, or null when there is no intact one.
  @Nullable Entry entryAt(int offset) {
    Extent extent = extentAt(offset);
    if (extent == null || extent.end() > bytes.length) {
      return null;
    }
    int body = extent.body();
    int crcAt = (int) extent.end() - CRC_BYTES;
    if (crc(offset, crcAt) != storedCrc(crcAt)) {
      return null;
    }
    try {
      LogEntryProto entry =
          LogEntryProto.parseFrom(CodedInputStream.newInstance(bytes, body, crcAt - body));
      return new Entry(
          entry.getTerm(), entry.getIndex(), (int) extent.end(), entry.hasStateMachineLogEntry());
    } catch (InvalidProtocolBufferException e) {
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The range that an entry would occupy if its length prefix is correct.
  ///
  /// @param body the offset just after the length prefix
  /// @param end the offset just after the checksum, which may be beyond the end of the file
  private record Extent(int body, long end) {}

  /// Decodes the length prefix at an offset, or returns null if it is zero or incomplete. Each byte
  /// of the varint holds 7 bits, and has its top bit set (is negative) unless it is the last.
  private @Nullable Extent extentAt(int offset) {
    long length = 0;
    for (int i = 0; i < VARINT_MAX_BYTES && offset + i < bytes.length; i++) {
      length |= (long) (bytes[offset + i] & 0x7f) << (7 * i);
      if (bytes[offset + i] >= 0) {
        int body = offset + i + 1;
        return length == 0 ? null : new Extent(body, body + length + CRC_BYTES);
      }
    }
    return null;
  }

  private int crc(int from, int to) {
    return Crc.of(bytes, from, to - from);
  }

  private int storedCrc(int at) {
    return ((bytes[at] & 0xff) << 24)
        | ((bytes[at + 1] & 0xff) << 16)
        | ((bytes[at + 2] & 0xff) << 8)
        | (bytes[at + 3] & 0xff);
  }

  /// Searches the bytes after `offset` for an intact entry whose index is greater than `index`, and
  /// returns the index of the first one found.
  OptionalLong findIntactEntryAfter(int offset, long index) {
    for (int at = offset + 1; at < bytes.length - CRC_BYTES; at++) {
      Extent extent = bytes[at] == 0 ? null : extentAt(at);
      // Check the length and the first tag before the checksum, which is much more expensive.
      if (extent != null
          && extent.end() <= bytes.length
          && extent.body() < bytes.length
          && bytes[extent.body()] == TERM_TAG) {
        Entry entry = entryAt(at);
        if (entry != null && entry.index() > index) {
          return OptionalLong.of(entry.index());
        }
      }
    }
    return OptionalLong.empty();
  }

  /// Whether the invalid bytes at `offset` look like a torn write: either the file ends within the
  /// entry, or one of its sectors is still all zeros. An entry that is complete but fails its
  /// checksum was damaged after being written. A damaged entry that really contains a whole sector
  /// of zeros also looks torn, but encrypted data has no such sectors.
  boolean tornAt(int offset) {
    int lastWritten = bytes.length;
    while (lastWritten > offset && bytes[lastWritten - 1] == 0) {
      lastWritten--;
    }
    if (lengthDamaged(offset, lastWritten)) {
      return false;
    }
    // The entry's first sector was never written, although a later one may have been.
    if (bytes[offset] == 0) {
      return true;
    }
    Extent extent = extentAt(offset);
    if (extent == null) {
      // There isn't even a valid length. It is torn if only a stray byte or a partial length was
      // written.
      return lastWritten - offset <= VARINT_MAX_BYTES;
    }
    if (extent.end() > bytes.length) {
      return true;
    }
    // For each sector that the entry touches, test whether the entry's part of it is all zeros.
    for (long sector = offset / SECTOR_BYTES; sector * SECTOR_BYTES < extent.end(); sector++) {
      int from = (int) Math.max(offset, sector * SECTOR_BYTES);
      int to = (int) Math.min(extent.end(), (sector + 1) * SECTOR_BYTES);
      if (zeros(from, to)) {
        return true;
      }
    }
    return false;
  }

  private boolean zeros(int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  /// Whether the bytes at `offset` are the file's last entry, and only its length prefix is
  /// damaged. A prefix that is too large would otherwise make a complete entry look torn.
  ///
  /// The checksum covers the prefix, so the test is whether it matches once the real length is
  /// substituted. That length isn't known exactly, so this tries each possible size of the prefix
  /// and each possible end. The entry may end up to 4 bytes after `lastWritten`, because the
  /// checksum's own last bytes may be zeros.
  ///
  /// @param lastWritten the offset just after the file's last nonzero byte
  private boolean lengthDamaged(int offset, int lastWritten) {
    for (int end = lastWritten; end <= Math.min(bytes.length, lastWritten + CRC_BYTES); end++) {
      for (int prefixBytes = 1; prefixBytes <= VARINT_MAX_BYTES; prefixBytes++) {
        int length = end - CRC_BYTES - offset - prefixBytes;
        if (length > 0 && varintSize(length) == prefixBytes) {
          CRC32C crc = new CRC32C();
          crc.update(varint(length, prefixBytes));
          crc.update(bytes, offset + prefixBytes, length);
          if ((int) crc.getValue() == storedCrc(end - CRC_BYTES)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /// Returns the number of bytes in a varint: the value's significant bits divided by 7, rounded
  /// up. The 38 is the 32 bits of an `int`, plus 6 for the rounding.
  private static int varintSize(int value) {
    return Math.max(1, (38 - Integer.numberOfLeadingZeros(value)) / 7);
  }

  private static byte[] varint(int value, int size) {
    byte[] varint = new byte[size];
    for (int i = 0; i < size; i++) {
      varint[i] = (byte) (((value >>> (7 * i)) & 0x7f) | (i < size - 1 ? 0x80 : 0));
    }
    return varint;
  }

  byte[] firstBytes(int length) {
    return Arrays.copyOf(bytes, length);
  }

  /// Parses the intact entry at an offset.
  LogEntryProto parseEntry(int offset) throws IOException {
    return LogEntryProto.parseDelimitedFrom(
        new ByteArrayInputStream(bytes, offset, length() - offset));
  }
}
