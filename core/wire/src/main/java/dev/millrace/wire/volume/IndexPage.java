package dev.millrace.wire.volume;

import dev.millrace.wire.Crc;
import java.nio.ByteBuffer;

/// The page format of a *run*, one of the sorted files that hold a volume's index. The entries are
/// ordered by their chunks' local ids, compared as unsigned numbers. Each page can be verified on
/// its own.
///
/// ```
///     0       127 entries ([IndexEntry]); zeros after the last entry of the run
///  4064  u64  nonce of the run, as in the [IndexManifest]
///  4072  u64  number of the page, from 0
///  4080       zeros
///  4092  u32  CRC32C of all before
/// ```
public final class IndexPage {
  public static final int BYTES = 4096;
  public static final int ENTRIES = 127;

  private static final int NONCE_OFFSET = ENTRIES * IndexEntry.BYTES;
  private static final int NUMBER_OFFSET = NONCE_OFFSET + Long.BYTES;
  private static final int CRC_OFFSET = BYTES - Integer.BYTES;

  private IndexPage() {}

  private static int crc(ByteBuffer pages, int start) {
    return Crc.of(pages.array(), pages.arrayOffset() + start, CRC_OFFSET);
  }

  /// The number of pages of a run.
  public static long pageCount(long entries) {
    return Math.ceilDiv(entries, ENTRIES);
  }

  /// Completes the page to which entries were just appended: pads it with zeros, and writes its
  /// nonce, page number and checksum. Leaves the buffer positioned at the next page.
  ///
  /// @param out a little-endian heap buffer of whole pages
  public static void finish(ByteBuffer out, long nonce, long number) {
    // Round the position down to the start of its page.
    int start = out.position() & -BYTES;
    out.put(new byte[start + BYTES - out.position()]);
    out.putLong(start + NONCE_OFFSET, nonce).putLong(start + NUMBER_OFFSET, number);
    out.putInt(start + CRC_OFFSET, crc(out, start));
  }

  /// Whether the page at `start` of a little-endian heap buffer has a valid checksum, and the
  /// expected run nonce and page number.
  public static boolean isIntact(ByteBuffer in, int start, long nonce, long number) {
    return in.getInt(start + CRC_OFFSET) == crc(in, start)
        && in.getLong(start + NONCE_OFFSET) == nonce
        && in.getLong(start + NUMBER_OFFSET) == number;
  }
}
