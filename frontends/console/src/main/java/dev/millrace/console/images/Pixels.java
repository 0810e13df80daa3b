package dev.millrace.console.images;

import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;

/// Scales and rotates decoded images for display.
final class Pixels {
  /// Decoders downscale by skipping pixels, which causes moiré. They must leave at least this many
  /// pixels on the longest side, so that the rest of the reduction can use averaging.
  static final int MIN_DECODED_SIDE = 768;

  private Pixels() {}

  /// Scales an image to fit a square, on a white background. Each pass at most halves the size, so
  /// that every pixel contributes to the result.
  static BufferedImage scaleToFit(BufferedImage image, int sidePixels) {
    double targetScale = (double) sidePixels / Math.max(image.getWidth(), image.getHeight());
    double scale = Math.clamp(targetScale, 0.5, 1);
    int width = (int) Math.round(image.getWidth() * scale);
    int height = (int) Math.round(image.getHeight() * scale);
    var result = new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB);
    Graphics2D graphics = result.createGraphics();
    graphics.setRenderingHint(
        RenderingHints.KEY_INTERPOLATION, RenderingHints.VALUE_INTERPOLATION_BILINEAR);
    graphics.drawImage(image, 0, 0, width, height, Color.WHITE, null);
    graphics.dispose();
    return targetScale < scale ? scaleToFit(result, sidePixels) : result;
  }

  /// Rotates and mirrors an image according to its Exif orientation, from 1 to 8.
  static BufferedImage applyOrientation(BufferedImage image, int orientation) {
    if (orientation < 2 || orientation > 8) {
      return image;
    }
    // Orientations 5 to 8 swap rows and columns. The result is then mirrored left to right for 2,
    // 3, 6 and 7, and top to bottom for 3, 4, 7 and 8.
    boolean transposed = orientation >= 5;
    int width = transposed ? image.getHeight() : image.getWidth();
    int height = transposed ? image.getWidth() : image.getHeight();
    var result = new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB);
    for (int y = 0; y < height; y++) {
      for (int x = 0; x < width; x++) {
        result.setRGB(
            orientation % 4 >= 2 ? width - 1 - x : x,
            (orientation - 1) % 4 >= 2 ? height - 1 - y : y,
            transposed ? image.getRGB(y, x) : image.getRGB(x, y));
      }
    }
    return result;
  }
}
