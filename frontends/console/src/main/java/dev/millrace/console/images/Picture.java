package dev.millrace.console.images;

import dev.millrace.base.Bytes;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Optional;

/// One page of an image, converted for the screen.
///
/// @param pages the number of pages that were found in the file
/// @param morePages whether the file may have further pages, which weren't counted or can't be read
/// @param hiddenChannels the number of channels of this page that the JPEG leaves out
/// @param contrast present if the contrast was stretched
public record Picture(
    Bytes jpeg, int pages, boolean morePages, int hiddenChannels, Optional<Contrast> contrast) {
  private static final int MAX_JPEG_BYTES = 8 << 20;

  /// The pixel values that are shown as black and as white.
  public record Contrast(double black, double white) {
    public String describe() {
      return text(black) + " is shown as black and " + text(white) + " as white";
    }

    private static String text(double value) {
      return value == (long) value
          ? Long.toString((long) value)
          : new BigDecimal(value, new MathContext(6)).toString();
    }
  }

  void writeTo(DataOutput out) throws IOException {
    out.writeInt(pages);
    out.writeBoolean(morePages);
    out.writeShort(hiddenChannels);
    out.writeDouble(contrast.map(Contrast::black).orElse(Double.NaN));
    out.writeDouble(contrast.map(Contrast::white).orElse(Double.NaN));
    byte[] bytes = jpeg.toArray();
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /// Reads a decoder's response, which isn't trusted.
  static Picture readFrom(DataInput in) throws IOException {
    int pages = in.readInt();
    boolean morePages = in.readBoolean();
    int hiddenChannels = in.readUnsignedShort();
    var contrast = new Contrast(in.readDouble(), in.readDouble());
    int length = in.readInt();
    if (pages < 1 || length < 1 || length > MAX_JPEG_BYTES) {
      throw new IOException("a response of " + length + " bytes and " + pages + " pages");
    }
    byte[] jpeg = new byte[length];
    in.readFully(jpeg);
    return new Picture(
        Bytes.copyOf(jpeg),
        pages,
        morePages,
        hiddenChannels,
        Optional.of(contrast)
            .filter(it -> Double.isFinite(it.black()) && Double.isFinite(it.white())));
  }
}
