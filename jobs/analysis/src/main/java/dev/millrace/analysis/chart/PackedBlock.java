package dev.millrace.analysis.chart;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Encodes a block of a chart's samples, typically in one or two bytes each. A sample is a time and
/// a value. The times are stored as *runs* of evenly spaced samples, and the values as integer
/// *codes* of `width` bytes each:
///
/// ```
/// block  = count:short run* values
/// run    = length:short firstSeconds:double stepSeconds:double
/// values = width:byte decimals:byte base:int code*    value = (base + code) / 10^decimals
///        | 4:byte float*
/// ```
///
/// For example, the values 36.5, 36.6, NaN and 36.8 are one second apart. Their times are stored as
/// one run: a length, a start and a step. One decimal place represents all the numbers exactly, so
/// they are scaled to 365, 366 and 368. The base is one less than the minimum, 364, which leaves
/// the code 0 free for NaN. The samples are then the four bytes 1, 2, 0 and 4. If no scale fits,
/// the block stores 4-byte floats instead.
final class PackedBlock {
  static final int MAX_SAMPLES = 4096;
  private static final int RUN_BYTES = Short.BYTES + 2 * Double.BYTES;

  /// The total size of the fixed fields: the count, width, decimals and base.
  private static final int HEADER_BYTES = 8;

  /// The scale for each number of decimal places.
  private static final double[] SCALES = {1, 10, 100, 1e3, 1e4, 1e5, 1e6};

  /// Limits the magnitude of scaled values, so that any code fits into three bytes.
  private static final int MAX_SCALED = (1 << 23) - 2;

  /// Receives decoded samples.
  interface Samples {
    void add(double seconds, float value);
  }

  private PackedBlock() {}

  /// Returns the index after the last sample of the evenly spaced run that begins at `from`. The
  /// run's first two samples set its step.
  ///
  /// @param count the number of valid entries in `seconds`
  static int endOfRun(double[] seconds, int from, int count) {
    int end = Math.min(from + 2, count);
    double step = seconds[end - 1] - seconds[from];
    // Allow for floating-point rounding in the times, which grows with their magnitude.
    double tolerance =
        4 * Math.ulp(Math.max(Math.abs(seconds[from]), Math.abs(seconds[count - 1])));
    while (end < count && Math.abs(seconds[end] - seconds[end - 1] - step) <= tolerance) {
      end++;
    }
    return end;
  }

  /// Encodes a block. `min` and `max` are the extremes of the values other than NaN.
  static byte[] write(double[] seconds, double[] values, int count, double min, double max) {
    int end = endOfRun(seconds, 0, count);
    // Allocate for the worst case: each run after the first has only two samples, and the values
    // are floats.
    ByteBuffer out =
        ByteBuffer.allocate(
            HEADER_BYTES + RUN_BYTES * (2 + (count - end) / 2) + Float.BYTES * count);
    out.putShort((short) count);
    for (int from = 0; from < count; from = end) {
      // The first run's end was found above.
      end = from == 0 ? end : endOfRun(seconds, from, count);
      out.putShort((short) (end - from))
          .putDouble(seconds[from])
          .putDouble((seconds[end - 1] - seconds[from]) / Math.max(1, end - from - 1));
    }
    // Try 0, 1, 2, … decimal places until all values are represented exactly. Each attempt
    // overwrites the previous one, and so does the fallback to floats.
    int start = out.position();
    for (int decimals = 0;
        decimals < SCALES.length
            && Math.max(Math.abs(min), Math.abs(max)) * SCALES[decimals] < MAX_SCALED;
        decimals++) {
      // A sample's code is its scaled value minus `base`, and `width` is the bytes per code.
      int base = (int) Math.floor(min * SCALES[decimals]) - 1;
      double range = max * SCALES[decimals] - base;
      int width = range < 0xff ? 1 : range < 0xffff ? 2 : 3;
      out.position(start).put((byte) width).put((byte) decimals).putInt(base);
      if (writeScaled(values, count, SCALES[decimals], base, width, out)) {
        return Arrays.copyOf(out.array(), out.position());
      }
    }
    out.position(start).put((byte) Float.BYTES);
    for (int i = 0; i < count; i++) {
      out.putFloat(ChartWriter.toStoredFloat(values[i]));
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /// Writes each value as an integer code of `width` bytes. Returns false if a value has too many
  /// decimals for the scale.
  private static boolean writeScaled(
      double[] values, int count, double scale, int base, int width, ByteBuffer out) {
    int at = out.position();
    // Each code is written as the top `width` bytes of an int. The next code overwrites the rest.
    int shift = Integer.SIZE - Byte.SIZE * width;
    for (int i = 0; i < count; i++, at += width) {
      double scaled = Math.rint(values[i] * scale);
      if (scaled / scale == values[i]) {
        out.putInt(at, ((int) scaled - base) << shift);
      } else if (Double.isNaN(scaled)) {
        out.putInt(at, 0);
      } else {
        return false;
      }
    }
    out.position(at);
    return true;
  }

  /// Decodes a block, and passes its samples to `target` in order.
  static void read(ByteBuffer in, Samples target) {
    int count = in.getShort();
    ChartReader.require(count > 0 && count <= MAX_SAMPLES);
    double[] seconds = new double[count];
    for (int at = 0; at < count; ) {
      int length = in.getShort();
      double first = in.getDouble();
      double step = in.getDouble();
      ChartReader.require(length > 0 && length <= count - at);
      for (int i = 0; i < length; i++) {
        seconds[at++] = first + i * step;
      }
    }
    int width = in.get();
    // A width of 4 means floats, which have no `decimals` or `base` field.
    boolean floats = width == Float.BYTES;
    int decimals = floats ? 0 : in.get();
    int base = floats ? 0 : in.getInt();
    ChartReader.require(
        width > 0 && width <= Float.BYTES && decimals >= 0 && decimals < SCALES.length);
    for (double time : seconds) {
      int code = 0;
      for (int i = 0; i < width; i++) {
        code = (code << Byte.SIZE) | (in.get() & 0xff);
      }
      target.add(
          time,
          floats
              ? Float.intBitsToFloat(code)
              : code == 0 ? Float.NaN : (float) ((base + code) / SCALES[decimals]));
    }
  }
}
