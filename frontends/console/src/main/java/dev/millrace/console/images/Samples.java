package dev.millrace.console.images;

import dev.millrace.console.images.Picture.Contrast;
import java.awt.color.ColorSpace;
import java.awt.image.BufferedImage;
import java.awt.image.ColorModel;
import java.awt.image.ComponentColorModel;
import java.awt.image.Raster;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Stretches the contrast of an image whose samples (channel values) are signed or have more than 8
/// bits, so that their range covers 0 to 255. Without this, an image from a 12-bit camera, for
/// example, would be almost black, because it fills only the darkest sixteenth of a 16-bit range.
final class Samples {
  // The values of TIFF's SampleFormat tag.
  static final int UNSIGNED = 1;
  static final int SIGNED = 2;
  static final int FLOAT = 3;

  /// The darkest and the brightest 1 in 2,000 values are clipped, so that a single overexposed
  /// (hot) pixel doesn't darken the rest of the image.
  private static final int VALUES_PER_CLIPPED_VALUE = 2000;

  private static final int MEASURED_PIXELS = 100_000;

  /// What the bits of a sample mean.
  ///
  /// @param transparent whether to apply an alpha channel. In a TIFF from a microscope, that is
  ///   usually just one more channel of data
  record Encoding(int format, int bits, boolean whiteIsZero, boolean transparent) {
    static final Encoding PNG = new Encoding(UNSIGNED, Short.SIZE, false, true);
  }

  private final Encoding encoding;
  private final Raster raster;
  private final ColorModel model;

  /// The number of channels that are shown: 1 for grey, or 3 for red, green and blue.
  private final int bands;

  Samples(BufferedImage image, Encoding encoding) {
    this.encoding = encoding;
    this.raster = image.getRaster();
    this.model = image.getColorModel();
    this.bands = model.getNumColorComponents() < 3 ? 1 : 3;
  }

  static boolean needStretching(BufferedImage image, Encoding encoding) {
    return image.getColorModel() instanceof ComponentColorModel model
        && (model.getComponentSize(0) > Byte.SIZE || encoding.format() == SIGNED)
        && model.getColorSpace().getType() != ColorSpace.TYPE_CMYK;
  }

  /// Chooses the values to show as black and white. Outliers aren't clipped if that would leave
  /// only one value, as in a mask with a few spots.
  Contrast contrast() {
    // Measure at most `MEASURED_PIXELS` evenly spaced pixels. `| 1` makes the step odd.
    int step = Math.ceilDiv(raster.getWidth() * raster.getHeight(), MEASURED_PIXELS) | 1;
    double[] values = values(step).sorted().toArray();
    int clipped = values.length / VALUES_PER_CLIPPED_VALUE;
    DoubleSummaryStatistics range =
        Arrays.stream(values, clipped, values.length - clipped).summaryStatistics();
    if (range.getMin() >= range.getMax()) {
      range = values(1).summaryStatistics();
    }
    // If all pixels have the same value, use the range from 0 to that value, or from 0 to 1 if the
    // value isn't positive.
    boolean flat = range.getMin() >= range.getMax();
    double low = flat ? 0 : range.getMin();
    double high = range.getMax() > low ? range.getMax() : 1;
    return encoding.whiteIsZero() ? new Contrast(high, low) : new Contrast(low, high);
  }

  BufferedImage stretched(Contrast contrast) {
    double scale = 255 / (contrast.white() - contrast.black());
    boolean alpha = model.hasAlpha() && encoding.transparent();
    var result =
        new BufferedImage(raster.getWidth(), raster.getHeight(), BufferedImage.TYPE_INT_ARGB);
    int[] row = new int[raster.getWidth()];
    for (int y = 0; y < raster.getHeight(); y++) {
      for (int x = 0; x < row.length; x++) {
        // Build an ARGB pixel: start with the upper 8 bits of the 16-bit alpha, and shift in red,
        // green and blue. A grey image uses its only band for all three.
        row[x] = alpha ? raster.getSample(x, y, model.getNumColorComponents()) >> Byte.SIZE : 255;
        for (int band = 0; band < 3; band++) {
          long value = Math.round((value(x, y, band % bands) - contrast.black()) * scale);
          row[x] = (row[x] << 8) | Math.clamp(value, 0, 255);
        }
      }
      result.getRaster().setDataElements(0, y, row.length, 1, row);
    }
    return result;
  }

  /// Returns the number that a sample represents. Except for 64-bit samples, the raster holds the
  /// file's raw bits, so a signed value must be sign-extended and a float must be decoded.
  private double value(int x, int y, int band) {
    if (encoding.bits() == Double.SIZE) {
      return raster.getSampleDouble(x, y, band);
    }
    int raw = raster.getSample(x, y, band);
    int unused = Integer.SIZE - encoding.bits();
    return switch (encoding.format()) {
      case SIGNED -> (double) ((raw << unused) >> unused);
      case FLOAT -> unused == 0 ? Float.intBitsToFloat(raw) : Float.float16ToFloat((short) raw);
      default -> (double) Integer.toUnsignedLong(raw);
    };
  }

  /// Returns the finite values in all bands of every `step`th pixel, counting row by row.
  private DoubleStream values(int step) {
    int width = raster.getWidth();
    return IntStream.range(0, width * raster.getHeight() / step * bands)
        .mapToDouble(i -> {
          int pixel = i / bands * step;
          return value(pixel % width, pixel / width, i % bands);
        })
        .filter(Double::isFinite);
  }
}
