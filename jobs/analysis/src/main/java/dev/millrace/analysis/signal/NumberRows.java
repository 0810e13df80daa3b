package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Writes CSV rows of rounded numbers without allocating a string for each number, because one day
/// of a single ECG lead has 31 million rows. Not thread-safe.
///
/// Each number is first *scaled* to an integer: 1.25 with three decimals becomes 1250. Its text
/// then comes from a cache if it is small, as sample values are. If it is large, as times are, most
/// of its text is copied from an earlier number. Otherwise it is formatted digit by digit.
final class NumberRows {
  private static final int MAX_DECIMALS = 18;

  /// Enough space for any `double` written without an exponent, plus a separator.
  private static final int LONGEST_CELL_BYTES = 400;

  /// Reads or writes eight bytes of `buffer` at once, as a `long`. A shorter text is written with
  /// surplus bytes after it, which lie beyond `length` and so are ignored.
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int CACHE_SLOTS = 1 << 11;
  private static final int MAX_CACHED_VALUE = 99_999;
  private static final long[] POWERS = new long[MAX_DECIMALS + 1];

  /// The powers of ten in `POWERS` as doubles, which saves a conversion for every cell.
  private static final double[] SCALES = new double[POWERS.length];

  /// The three ASCII digits of each number below 1,000, with the first digit in the lowest byte.
  /// The highest byte holds the number of digits left after removing trailing zeros.
  private static final int[] LAST_THREE_DIGITS = new int[1000];

  static {
    for (int i = 0; i < POWERS.length; i++) {
      POWERS[i] = i == 0 ? 1 : 10 * POWERS[i - 1];
      SCALES[i] = (double) POWERS[i];
    }
    for (int i = 0; i < LAST_THREE_DIGITS.length; i++) {
      int kept = i % 10 != 0 ? 3 : i % 100 != 0 ? 2 : 1;
      LAST_THREE_DIGITS[i] =
          ('0' + i / 100) | (('0' + i / 10 % 10) << 8) | (('0' + i % 10) << 16) | (kept << 24);
    }
  }

  private final OutputStream out;
  private final byte[] buffer = new byte[1 << 16];
  private int length;

  // A recorder's analog-to-digital converter produces few distinct sample values, so the text of
  // recent ones is cached. Each text is packed into the eight bytes of a `long`.
  private final long[] cachedKeys = new long[CACHE_SLOTS];
  private final long[] cachedTexts = new long[CACHE_SLOTS];
  private final byte[] cachedLengths = new byte[CACHE_SLOTS];

  // Times increase slowly, so all but their last three digits (the "head") can usually be copied
  // from the previous row. For example, 3600.124 and 3600.128 share the head "3600.". `headFrom` is
  // the scaled value at which the current head begins, here 3600000.
  private long headFrom;
  private int headDecimals = -1;
  private long headText;
  private int headLength;

  NumberRows(OutputStream out) {
    this.out = out;
  }

  /// Returns the number of decimal places needed to show a tenth of `resolution`, so that distinct
  /// values stay distinct. For example, a resolution of 0.01 gives 3.
  static int decimalsForResolution(double resolution) {
    // Subtracting 1e-9 keeps a rounding error from adding a place for an exact power of ten.
    return (int) Math.max(0, Math.ceil(-StrictMath.log10(resolution) - 1e-9) + 1);
  }

  /// Returns the value rounded in the same way as [#cell] rounds it. Adding 0.0 turns a negative
  /// zero into zero.
  static double round(double value, int decimals) {
    return fits(value, decimals)
        ? Math.rint(value * SCALES[decimals]) / SCALES[decimals] + 0.0
        : value;
  }

  /// Rounds the first `count` values in place, and returns true. If any of them is NaN, lies
  /// outside `min` to `max`, or would exceed 1e14 when scaled, returns false and changes nothing.
  static boolean roundAll(double[] values, int count, int decimals, double min, double max) {
    if (decimals > MAX_DECIMALS) {
      return false;
    }
    double scale = SCALES[decimals];
    double low = Math.max(min, -1e14 / scale);
    double high = Math.min(max, 1e14 / scale);
    for (int i = 0; i < count; i++) {
      if (!(values[i] >= low && values[i] <= high)) {
        return false;
      }
    }
    for (int i = 0; i < count; i++) {
      values[i] = Math.rint(values[i] * scale) / scale + 0.0;
    }
    return true;
  }

  /// Appends a cell with the rounded number, without trailing zeros after the decimal point. NaN
  /// gives an empty cell.
  void cell(double value, int decimals) throws IOException {
    if (length > buffer.length - LONGEST_CELL_BYTES) {
      flush();
    }
    if (fits(value, decimals)) {
      number((long) Math.rint(value * SCALES[decimals]), decimals);
    } else if (!Double.isNaN(value)) {
      byte[] text = CsvWriter.plain(value).getBytes(US_ASCII);
      System.arraycopy(text, 0, buffer, length, text.length);
      length += text.length;
    }
    buffer[length++] = ',';
  }

  /// Ends a row of at least one cell.
  void endRow() {
    buffer[length - 1] = '\n';
  }

  void flush() throws IOException {
    out.write(buffer, 0, length);
    length = 0;
  }

  /// Whether the scaled value has at most 15 digits, which a `double` holds exactly. False for NaN.
  private static boolean fits(double value, int decimals) {
    return decimals <= MAX_DECIMALS && Math.abs(value) * SCALES[decimals] < 1e15;
  }

  /// Writes a fixed-point number. `scaled` is the value multiplied by 10 to the power of
  /// `decimals`.
  private void number(long scaled, int decimals) {
    if (Math.abs(scaled) > MAX_CACHED_VALUE) {
      writeLargeNumber(scaled, decimals);
      return;
    }
    // The key combines the value and its decimals. A cached length of 0 marks a slot that is
    // unused, or whose text was longer than eight bytes.
    long key = scaled * (MAX_DECIMALS + 1) + decimals;
    int slot = (int) key & (CACHE_SLOTS - 1);
    int start = length;
    if (cachedKeys[slot] == key && cachedLengths[slot] > 0) {
      WORDS.set(buffer, start, cachedTexts[slot]);
      length += cachedLengths[slot];
      return;
    }
    digits(scaled, decimals);
    cachedKeys[slot] = key;
    cachedTexts[slot] = (long) WORDS.get(buffer, start);
    cachedLengths[slot] = (byte) (length - start <= Long.BYTES ? length - start : 0);
  }

  /// Writes a number that is too large for the cache, which is typically a time.
  private void writeLargeNumber(long scaled, int decimals) {
    long tail = scaled - headFrom;
    int start = length;
    // If only the last three digits differ from `headFrom`, copy the remembered head and look those
    // digits up. The top byte of `rest` says how many of them to keep.
    if (decimals == headDecimals && tail > 0 && tail < 1000) {
      WORDS.set(buffer, start, headText);
      int rest = LAST_THREE_DIGITS[(int) tail];
      WORDS.set(buffer, start + headLength, (long) rest);
      length = start + headLength + (rest >> 24);
      return;
    }
    digits(scaled, decimals);
    // Remember this number's head if it fits in eight bytes, and the text really ends in the last
    // three decimals. It doesn't if `digits` has trimmed trailing zeros.
    if (decimals >= 3 && scaled % 10 > 0 && length - start - 3 <= Long.BYTES) {
      headFrom = scaled - scaled % 1000;
      headDecimals = decimals;
      headText = (long) WORDS.get(buffer, start);
      headLength = length - start - 3;
    }
  }

  /// Formats a fixed-point number from right to left, and then trims trailing zeros and a trailing
  /// point. For example, with three decimals, 1500 gives `1.5` and 2000 gives `2`.
  private void digits(long scaled, int decimals) {
    if (scaled < 0) {
      buffer[length++] = '-';
    }
    long rest = Math.abs(scaled);
    // Count the digits. There is always at least one before the point.
    int count = decimals + 1;
    while (count < POWERS.length && rest >= POWERS[count]) {
      count++;
    }
    int point = length + count - decimals;
    int end = point + decimals + 1;
    for (int at = end - 1; at > point; at--, rest /= 10) {
      buffer[at] = (byte) ('0' + rest % 10);
    }
    buffer[point] = '.';
    for (int at = point - 1; at >= length; at--, rest /= 10) {
      buffer[at] = (byte) ('0' + rest % 10);
    }
    while (buffer[end - 1] == '0') {
      end--;
    }
    length = end == point + 1 ? point : end;
  }
}
