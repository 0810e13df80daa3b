package dev.millrace.console.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.twelvemonkeys.imageio.metadata.Directory;
import com.twelvemonkeys.imageio.metadata.Entry;
import com.twelvemonkeys.imageio.metadata.jpeg.JPEG;
import com.twelvemonkeys.imageio.metadata.jpeg.JPEGSegment;
import com.twelvemonkeys.imageio.metadata.jpeg.JPEGSegmentUtil;
import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import com.twelvemonkeys.imageio.metadata.tiff.TIFFReader;
import com.twelvemonkeys.imageio.stream.ByteArrayImageInputStream;
import dev.millrace.base.Bytes;
import java.awt.image.BufferedImage;
import java.awt.image.ColorModel;
import java.awt.image.DataBuffer;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.imageio.ImageIO;
import javax.imageio.ImageReadParam;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;

/// The main class of the sandboxed process that decodes users' images. It exits when its standard
/// input closes or its parent exits.
///
/// A request arrives on standard input. It consists of three 32-bit numbers (the result's maximum
/// width and height, the zero-based page, and how many of the following pages to count) and the
/// 64-bit file size. The decoder has no access to the file itself. Whenever it needs bytes, it
/// writes [#READ] with a 64-bit offset and a 32-bit length, and the parent sends them. It finishes
/// with [#PICTURE] followed by a [Picture], or with a single error byte.
final class DecoderMain {
  static final byte UNREADABLE = 0;
  static final byte TOO_LARGE = 1;
  static final byte NO_SUCH_PAGE = 2;
  static final byte READ = 3;
  static final byte PICTURE = 4;

  /// Matches the TIFF description with which ImageJ marks a stack of several images. ImageJ writes
  /// only one image file directory for a stack of more than 4 GiB, so such a file appears to have a
  /// single page.
  private static final Pattern IMAGEJ_STACK = Pattern.compile("(?m)^images=(?!1$)\\d+$");

  /// Images with more pixels are rejected. This also bounds the memory of the JPEG decoder, which
  /// is allocated outside the heap.
  private static final long MAX_PIXELS = 80_000_000;

  private static final long PNG_SIGNATURE = 0x89504e470d0a1a0aL;
  private static final int MAX_EXIF_BYTES = 1 << 20;

  private DecoderMain() {}

  static void main() throws IOException {
    // NOLINT: halting is allowed, as this is a separate process whose decoder may never return
    Runnable halt = () -> Runtime.getRuntime().halt(1);
    var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(halt);
    ImageIO.setUseCache(false); // ImageIO's cache is an unencrypted file.
    var in = new DataInputStream(System.in);
    var out =
        new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
    // Standard output carries the protocol, so discard anything that a library prints.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
    while (true) {
      respond(in, out);
    }
  }

  private static void respond(DataInputStream in, DataOutputStream out) throws IOException {
    int sidePixels = in.readInt();
    int page = in.readInt();
    int laterPages = in.readInt();
    var file = new PipedFile(in, out, in.readLong());
    try {
      // Only a TIFF has selectable pages. After `select`, readers see the chosen page as image 0.
      Optional<TiffPages> tiff =
          TiffPages.of(file, page + 1 + laterPages).filter(it -> it.count() > 0);
      if (page >= tiff.map(TiffPages::count).orElse(1)) {
        out.writeByte(NO_SUCH_PAGE);
      } else {
        if (tiff.isPresent()) {
          tiff.get().select(page);
        }
        convert(file, tiff, sidePixels, out);
      }
    } catch (IOException | RuntimeException _) {
      out.writeByte(UNREADABLE); // Decoders report damage with exceptions of many types.
    }
    out.flush();
  }

  /// Decodes the selected page, stretches its contrast if necessary, scales and rotates it, and
  /// sends it as a JPEG.
  ///
  /// @param tiff the file's pages, or empty if it isn't a TIFF
  private static void convert(
      PipedFile file, Optional<TiffPages> tiff, int sidePixels, DataOutputStream out)
      throws IOException {
    Optional<Directory> tags = tags(file, tiff.isPresent());
    // The encoding says how to interpret the pixel values. That of PNG serves for every non-TIFF.
    Samples.Encoding encoding =
        tiff.isPresent() ? exposeRawSamples(tiff.get(), tags) : Samples.Encoding.PNG;
    ImageReader reader = readerOf(file, encoding.bits() == Double.SIZE);
    try {
      int width = reader.getWidth(0);
      int height = reader.getHeight(0);
      if ((long) width * height > MAX_PIXELS) {
        out.writeByte(TOO_LARGE);
        return;
      }
      // Decode only every `step`th row and column of a large image, but leave enough pixels for
      // `Pixels.scaleToFit` to average.
      int step =
          Math.max(1, Math.max(width, height) / Math.max(sidePixels, Pixels.MIN_DECODED_SIDE));
      ImageReadParam readParam = reader.getDefaultReadParam();
      if (canSkipPixels(reader.getImageTypes(0).next().getColorModel())) {
        readParam.setSourceSubsampling(step, step, 0, 0);
      }
      BufferedImage image = reader.read(0, readParam);
      Optional<Picture.Contrast> contrast = Optional.empty();
      // Stretching maps signed values, or those of more than 8 bits, to the JPEG's range.
      boolean stretch = Samples.needStretching(image, encoding);
      ColorModel model = image.getColorModel();
      // A TIFF can have more channels than the JPEG shows, so count the others for the caption.
      // Stretching ignores a TIFF's alpha channel, which then counts as hidden.
      int shownChannels = model.getNumColorComponents() + (model.hasAlpha() && !stretch ? 1 : 0);
      int hiddenChannels =
          tiff.isPresent()
              ? Math.max(0, tagValue(tags, TIFF.TAG_SAMPLES_PER_PIXEL) - shownChannels)
              : 0;
      if (stretch) {
        var samples = new Samples(image, encoding);
        contrast = Optional.of(samples.contrast());
        image = samples.stretched(contrast.get());
      }
      image =
          Pixels.applyOrientation(
              Pixels.scaleToFit(image, sidePixels), tagValue(tags, TIFF.TAG_ORIENTATION));
      var jpeg = new ByteArrayOutputStream();
      ImageIO.write(image, "jpeg", jpeg);
      int pages = tiff.map(TiffPages::count).orElse(1);
      // Whether the file has pages or frames beyond those counted in `pages`.
      boolean morePages =
          tiff.isPresent()
              ? !tiff.get().allPagesCounted() || (pages == 1 && isImageJStack(tags))
              : hasSecondFrame(reader);
      out.writeByte(PICTURE);
      new Picture(Bytes.copyOf(jpeg.toByteArray()), pages, morePages, hiddenChannels, contrast)
          .writeTo(out);
    } finally {
      reader.dispose();
    }
  }

  /// Makes the TIFF reader return each sample's stored bits as an unsigned integer, for [Samples]
  /// to interpret. The reader would otherwise clip floating-point values, and alter the values of
  /// an inverted (white-is-zero) image.
  private static Samples.Encoding exposeRawSamples(TiffPages tiff, Optional<Directory> tags)
      throws IOException {
    int bits = tagValue(tags, TIFF.TAG_BITS_PER_SAMPLE);
    int format = tagValue(tags, TIFF.TAG_SAMPLE_FORMAT);
    boolean whiteIsZero = tagValue(tags, TIFF.TAG_PHOTOMETRIC_INTERPRETATION) == 0;
    // Floating-point samples must have 16, 32 or 64 bits, and integers at most 32.
    if (format == Samples.FLOAT ? !List.of(16, 32, 64).contains(bits) : bits > Integer.SIZE) {
      throw new IOException("samples of " + bits + " bits");
    }
    // If the image will be stretched, `Samples` inverts it. Keep the reader from doing so too, by
    // giving the tag the value 1, which means "black is zero".
    if (whiteIsZero && (bits > Byte.SIZE || format == Samples.SIGNED)) {
      tiff.override(TIFF.TAG_PHOTOMETRIC_INTERPRETATION, 1);
    }
    // 64-bit samples stay floating-point, and get a different reader instead (see `readerOf`).
    if (bits < Double.SIZE) {
      tiff.override(TIFF.TAG_SAMPLE_FORMAT, Samples.UNSIGNED);
    }
    return new Samples.Encoding(format, bits, whiteIsZero, /* transparent= */ false);
  }

  /// Returns the reader for a file. The preferred TIFF reader clips 64-bit floating-point values at
  /// 1, so such files use the JDK's reader, which comes second.
  private static ImageReader readerOf(PipedFile file, boolean hasDoubleSamples) {
    Iterator<ImageReader> readers = ImageIO.getImageReaders(file.open());
    ImageReader reader = readers.next();
    if (hasDoubleSamples) {
      reader = readers.next();
    }
    reader.setInput(file.open(), /* seekForwardOnly= */ false, /* ignoreMetadata= */ true);
    return reader;
  }

  private static boolean hasSecondFrame(ImageReader reader) {
    try {
      return reader.getFormatName().equals("gif") && reader.getWidth(1) > 0;
    } catch (IOException | IndexOutOfBoundsException _) {
      return false;
    }
  }

  private static boolean isImageJStack(Optional<Directory> tags) {
    return tags.map(it -> it.getEntryById(TIFF.TAG_IMAGE_DESCRIPTION))
        .filter(it -> IMAGEJ_STACK.matcher(String.valueOf(it.getValue())).find())
        .isPresent();
  }

  /// Returns whether subsampling works for this bit depth. At other depths, such as 12 bits, the
  /// TIFF reader crops the image instead.
  private static boolean canSkipPixels(ColorModel model) {
    int bits = model.getComponentSize(0);
    return bits == Byte.SIZE
        || (bits == Short.SIZE && model.getTransferType() == DataBuffer.TYPE_USHORT);
  }

  /// The tags of a TIFF page, or the Exif tags of a JPEG or PNG. Empty for any other file.
  private static Optional<Directory> tags(PipedFile file, boolean tiff) {
    try {
      if (tiff) {
        return Optional.of(new TIFFReader().read(file.open()));
      }
      ImageInputStream in = file.open();
      if (in.readLong() == PNG_SIGNATURE) {
        return pngTags(in);
      }
      List<JPEGSegment> exif = JPEGSegmentUtil.readSegments(file.open(), JPEG.APP1, "Exif");
      // After one padding byte, the Exif segment has the same layout as a TIFF file.
      byte[] padded = exif.getFirst().data().readAllBytes();
      return Optional.of(
          new TIFFReader().read(new ByteArrayImageInputStream(padded, 1, padded.length - 1)));
    } catch (IOException | RuntimeException _) {
      return Optional.empty();
    }
  }

  /// Reads a PNG's Exif chunk, if there is one before the pixel data.
  private static Optional<Directory> pngTags(ImageInputStream in) throws IOException {
    while (true) {
      long length = in.readUnsignedInt();
      byte[] type = new byte[4];
      in.readFully(type);
      switch (new String(type, UTF_8)) {
        case "IDAT" -> {
          return Optional.empty();
        }
        case "eXIf" -> {
          byte[] exif = new byte[(int) Math.min(length, MAX_EXIF_BYTES)];
          in.readFully(exif);
          return Optional.of(new TIFFReader().read(new ByteArrayImageInputStream(exif)));
        }
        default -> in.skipBytes(length + Integer.BYTES); // The data and its checksum.
      }
    }
  }

  /// Returns a tag's first value, or 1, which is the default for every tag used here.
  private static int tagValue(Optional<Directory> tags, int tag) {
    return switch (tags.map(it -> it.getEntryById(tag)).map(Entry::getValue).orElse(1)) {
      case Number one -> one.intValue();
      case int[] values when values.length > 0 -> values[0];
      default -> 1;
    };
  }
}
