package dev.millrace.instructions.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.zip.ZipEntry;

/// Encodes the headers and end records of a ZIP archive, as specified in sections 4.3 and 4.5.3 of
/// PKWARE's APPNOTE. ZIP64 is used only where a value needs it. Names are UTF-8, and Info-ZIP's
/// extended timestamp gives each time in UTC.
///
/// Each file in the archive (a *member*) has a local header before its data, and another header in
/// the central directory at the end. The `Fragment` parameters here describe whole members.
final class ZipRecords {
  // The signatures with which the records begin.
  private static final int LOCAL_HEADER = 0x04034b50;
  private static final int CENTRAL_HEADER = 0x02014b50;
  private static final int END = 0x06054b50;
  private static final int ZIP64_END = 0x06064b50;
  private static final int ZIP64_LOCATOR = 0x07064b50;

  /// The size of the ZIP64 end record, without its signature and the size field itself.
  private static final long ZIP64_END_REST_BYTES = 44;

  // The ids of two extra fields, and the flag that says which time the timestamp field holds.
  private static final short ZIP64_FIELD = 0x0001;
  private static final short TIMESTAMP_FIELD = 0x5455;
  private static final byte HAS_MODIFICATION_TIME = 1;

  // The ZIP versions that a reader needs: 2.0 and 4.5.
  private static final short DEFLATE_VERSION = 20;
  private static final short ZIP64_VERSION = 45;

  /// The "version made by" field. Its high byte is the operating system, where 3 means Unix.
  private static final short MADE_ON_UNIX = 3 << 8 | ZIP64_VERSION;

  private static final short UTF8_NAME = 1 << 11;
  private static final int DOS_FOLDER = 0x10;
  private static final int DOS_FIRST_YEAR = 1980;

  /// These values in a 32-bit or 16-bit field mean that the real value is in a ZIP64 record.
  private static final long MAX_32 = 0xffffffffL;

  private static final long MAX_16 = 0xffff;

  /// An upper bound on the size of any record, excluding its name.
  private static final int FIXED_BYTES = 128;

  private ZipRecords() {}

  static byte[] localHeader(Fragment file) {
    byte[] name = file.member().name().getBytes(UTF_8);
    boolean zip64 = isLarge(file);
    byte[] extra = zip64 ? extra(file, file.plainBytes(), file.deflatedBytes()) : extra(file);
    ByteBuffer header = buffer(name.length).putInt(LOCAL_HEADER);
    putCommonFields(header, file, zip64);
    return bytes(
        header.putShort((short) name.length).putShort((short) extra.length).put(name).put(extra));
  }

  /// @param offset the position of the member's local header in the archive
  static byte[] centralHeader(Fragment file, long offset) {
    Member member = file.member();
    byte[] name = member.name().getBytes(UTF_8);
    boolean zip64 = isLarge(file) || offset >= MAX_32;
    byte[] extra =
        zip64 ? extra(file, file.plainBytes(), file.deflatedBytes(), offset) : extra(file);
    ByteBuffer header = buffer(name.length).putInt(CENTRAL_HEADER).putShort(MADE_ON_UNIX);
    putCommonFields(header, file, zip64);
    header.putShort((short) name.length).putShort((short) extra.length);
    header.put(new byte[3 * Short.BYTES]); // no comment, the first disk, no internal attributes
    // The external attributes: the Unix mode in the high half, and MS-DOS flags in the low half.
    header.putInt(member.mode() << 16 | (member.isFolder() ? DOS_FOLDER : 0));
    return bytes(header.putInt((int) (zip64 ? MAX_32 : offset)).put(name).put(extra));
  }

  /// Returns the end records that follow a central directory of `count` headers. The format allows
  /// an archive to span several disks. This one is a single disk with the number 0, so the count
  /// appears twice: for this disk, and in total.
  ///
  /// @param offset the position of the central directory in the archive
  /// @param sizeBytes the size of the central directory
  static byte[] end(long count, long offset, long sizeBytes) {
    ByteBuffer end = buffer(0);
    if (count >= MAX_16 || offset + sizeBytes >= MAX_32) {
      end.putInt(ZIP64_END).putLong(ZIP64_END_REST_BYTES).putShort(MADE_ON_UNIX);
      end.putShort(ZIP64_VERSION).putLong(0); // two disk numbers, both 0
      end.putLong(count).putLong(count).putLong(sizeBytes).putLong(offset);
      // The locator gives the disk and position of the ZIP64 end record, and the number of disks.
      end.putInt(ZIP64_LOCATOR).putInt(0).putLong(offset + sizeBytes).putInt(1);
    }
    // The classic end record. Its zeros are the two disk numbers and the length of the comment.
    short entries = (short) Math.min(count, MAX_16);
    end.putInt(END).putInt(0).putShort(entries).putShort(entries);
    end.putInt((int) Math.min(sizeBytes, MAX_32)).putInt((int) Math.min(offset, MAX_32));
    return bytes(end.putShort((short) 0));
  }

  /// Converts a timestamp to an MS-DOS date and time. That format has no time zone and Windows
  /// displays it unchanged, so local time is used.
  static int dosTime(long seconds) {
    ZonedDateTime time =
        Instant.ofEpochSecond(Math.clamp(seconds, 0, MAX_32)).atZone(ZoneId.systemDefault());
    if (time.getYear() < DOS_FIRST_YEAR) {
      time = LocalDate.of(DOS_FIRST_YEAR, 1, 1).atStartOfDay(ZoneOffset.UTC);
    }
    // From the highest bit down: years since 1980 (7 bits), month (4), day (5), hour (5),
    // minute (6), and seconds divided by two (5).
    int date =
        (time.getYear() - DOS_FIRST_YEAR) << 9 | time.getMonthValue() << 5 | time.getDayOfMonth();
    return date << 16 | time.getHour() << 11 | time.getMinute() << 5 | time.getSecond() / 2;
  }

  private static boolean isLarge(Fragment file) {
    return Math.max(file.plainBytes(), file.deflatedBytes()) >= MAX_32;
  }

  /// Writes the fields that local and central headers share: the version needed, flags, compression
  /// method, time, CRC and the two sizes.
  private static void putCommonFields(ByteBuffer header, Fragment file, boolean zip64) {
    header.putShort(zip64 ? ZIP64_VERSION : DEFLATE_VERSION).putShort(UTF8_NAME);
    header.putShort((short) (file.plainBytes() == 0 ? ZipEntry.STORED : ZipEntry.DEFLATED));
    header.putInt(file.dosTime()).putInt(file.crc());
    header.putInt((int) (zip64 ? MAX_32 : file.deflatedBytes()));
    header.putInt((int) (zip64 ? MAX_32 : file.plainBytes()));
  }

  /// Returns a header's extra fields, each as an id, a length and data: the ZIP64 field if there
  /// are `zip64Values`, and then the timestamp.
  private static byte[] extra(Fragment file, long... zip64Values) {
    ByteBuffer extra = buffer(0);
    if (zip64Values.length > 0) {
      extra.putShort(ZIP64_FIELD).putShort((short) (zip64Values.length * Long.BYTES));
      Arrays.stream(zip64Values).forEach(extra::putLong);
    }
    extra
        .putShort(TIMESTAMP_FIELD)
        .putShort((short) (1 + Integer.BYTES))
        .put(HAS_MODIFICATION_TIME);
    return bytes(extra.putInt((int) Math.clamp(file.member().modifiedSeconds(), 0, MAX_32)));
  }

  private static ByteBuffer buffer(int nameBytes) {
    return ByteBuffer.allocate(FIXED_BYTES + nameBytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] written = new byte[buffer.position()];
    buffer.get(0, written);
    return written;
  }
}
