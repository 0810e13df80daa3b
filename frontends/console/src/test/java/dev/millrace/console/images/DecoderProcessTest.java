package dev.millrace.console.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.model.ByteRange;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import dev.millrace.testkit.Seeds;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class DecoderProcessTest {
  @AutoClose private static BubblewrapSandbox sandbox;
  private static DecoderProcess decoder;

  @BeforeAll
  static void open(@TempDir Path folder) {
    sandbox =
        new BubblewrapSandbox(
            folder.resolve("sandbox"), Clock.system(), SharedFolders.NONE, DiskScratch.NONE);
    decoder = new DecoderProcess(sandbox, () -> Duration.ofMinutes(5));
  }

  @Test
  @Tag("needs:landlock")
  void theDecoderRunsUnderTheSeccompFilter() throws IOException {
    convert(encode(new BufferedImage(4, 4, BufferedImage.TYPE_INT_RGB), "png"));

    assertThat(decoders())
        .isNotEmpty()
        .allSatisfy(it ->
            assertThat(Files.readAllLines(Path.of("/proc/" + it.pid() + "/status")))
                .contains("Seccomp:\t2", "NoNewPrivs:\t1"));
  }

  @Test
  void twelveBitsInASixteenBitTiffFillTheRangeDespiteAHotPixel() throws IOException {
    var image = new BufferedImage(400, 200, BufferedImage.TYPE_USHORT_GRAY);
    for (int i = 0; i < 400 * 200; i++) {
      image.getRaster().setSample(i % 400, i / 400, 0, i == 0 ? 65535 : 100 + i % 400 * 10);
    }
    BufferedImage small = convert(encode(image, "tiff"));
    assertThat(List.of(small.getWidth(), small.getHeight())).containsExactly(100, 50);
    assertThat(small.getRGB(1, 25) & 255).isLessThan(15);
    assertThat(small.getRGB(50, 25) & 255).isBetween(115, 140);
    assertThat(small.getRGB(98, 25) & 255).isGreaterThan(240);
  }

  @ParameterizedTest
  @CsvSource({"12, 1", "16, 1", "32, 3"})
  void aWideTiffIsShownWholeAtAnyDepth(int bits, int sampleFormat) throws IOException {
    int bytes = 2400 * bits / 8;
    int[] tags = {
      256, 2400, 257, 1, 258, bits, 259, 1, 262, 1, 273, 128, 279, bytes, 339, sampleFormat
    };
    byte[] tiff = tiff(tags, bytes);
    // As floating-point numbers, the two halves are about 3 and 49.
    Arrays.fill(tiff, 128, 128 + bytes, (byte) (bits == 32 ? 0x40 : 0x11));
    Arrays.fill(tiff, 128 + bytes / 2, 128 + bytes, (byte) (bits == 32 ? 0x42 : 0x22));
    BufferedImage small = convert(tiff);
    assertThat(small.getRGB(30, 0) & 255).isLessThan(15);
    assertThat(small.getRGB(70, 0) & 255).isGreaterThan(240);
  }

  /// A page of 64 by 32 pixels with the value `low`, except for `high` in the corner stored first.
  private record Page(
      int bits, int format, int orientation, boolean whiteIsZero, long low, long high) {
    static Page random(Random random) {
      int format = random.nextInt(1, 4);
      int bits = 8 << (format == 1 ? random.nextInt(1, 3) : random.nextInt(3) + format - 2);
      return new Page(
          bits,
          format,
          random.nextInt(1, 9),
          random.nextBoolean(),
          random.nextLong(1, 100) * (format == 1 ? 1 : -1),
          format == 1 ? (1L << bits) - 9 : random.nextLong(2, 100));
    }

    /// Appends the page, and links it to the previous one.
    void appendTo(ByteBuffer tiff, int gapBytes) {
      int start = tiff.position() + 4 + gapBytes;
      int bytes = 64 * 32 * bits / 8;
      tiff.putInt(start + bytes).position(start);
      for (int i = 0; i < 64 * 32; i++) {
        long value = i % 64 < 16 && i / 64 < 16 ? high : low;
        switch (bits) {
          case 8 -> tiff.put((byte) value);
          case 16 ->
              tiff.putShort(format == 3 ? Float.floatToFloat16((float) value) : (short) value);
          case 32 -> tiff.putInt(format == 3 ? Float.floatToIntBits((float) value) : (int) value);
          default -> tiff.putDouble((double) value);
        }
      }
      int[][] tags = {
        {256, 64},
        {257, 32},
        {258, bits},
        {259, 1},
        {262, whiteIsZero ? 0 : 1},
        {273, start},
        {274, orientation},
        {279, bytes},
        {339, format}
      };
      tiff.putShort((short) tags.length);
      for (int[] tag : tags) {
        tiff.putShort((short) tag[0]).putShort((short) (tag[0] == 273 ? 4 : 3)).putInt(1);
        if (tag[0] == 273) {
          tiff.putInt(tag[1]);
        } else {
          tiff.putShort((short) tag[1]).putShort((short) 0);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"I", "M"})
  void everyPageOfAStackIsShownUprightWithItsOwnRange(char order) throws IOException {
    var random = new Random(Seeds.seed("DecoderProcessTest") + order);
    ByteBuffer tiff =
        ByteBuffer.allocate(4 << 20)
            .order(order == 'I' ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    tiff.put((byte) order).put((byte) order).putShort((short) 42);
    List<Page> pages = Stream.generate(() -> Page.random(random)).limit(30).toList();
    pages.forEach(page -> page.appendTo(tiff, random.nextInt(100_000)));

    for (int i = 0; i < pages.size(); i++) {
      Page page = pages.get(i);
      Picture picture = page(tiff.array(), i);
      assertThat(picture.pages()).isEqualTo(30);
      assertThat(picture.morePages()).isFalse();
      double low = (double) page.low();
      double high = (double) page.high();
      assertThat(picture.contrast())
          .as("%s", page)
          .contains(
              page.whiteIsZero()
                  ? new Picture.Contrast(high, low)
                  : new Picture.Contrast(low, high));
      BufferedImage shown = pixels(picture);
      assertThat(shown.getWidth()).isEqualTo(page.orientation() < 5 ? 64 : 32);
      int x = List.of(2, 3, 6, 7).contains(page.orientation()) ? shown.getWidth() - 5 : 5;
      int y = List.of(3, 4, 7, 8).contains(page.orientation()) ? shown.getHeight() - 5 : 5;
      assertThat((shown.getRGB(x, y) & 255) < 128).as("%s", page).isEqualTo(page.whiteIsZero());
    }
    assertThatThrownBy(() -> page(tiff.array(), 30)).hasMessageContaining("no such page");
    for (int link : List.of(tiff.getInt(4), Integer.MAX_VALUE)) {
      Picture damaged = page(tiff.putInt(tiff.position(), link).array(), 0);
      assertThat(damaged.pages()).isEqualTo(30);
      assertThat(damaged.morePages()).isTrue();
    }
  }

  @Test
  void aPhotoIsTurnedAsItsCameraSays() throws IOException {
    var image = new BufferedImage(64, 32, BufferedImage.TYPE_INT_RGB);
    image.createGraphics().fillRect(0, 0, 16, 16);
    byte[] jpeg = encode(image, "jpeg");
    byte[] clockwise =
        HexFormat.of()
            .parseHex("ffe100224578696600004d4d002a00000008000101120003000000010006000000000000");
    BufferedImage turned =
        convert(
            ByteBuffer.allocate(jpeg.length + clockwise.length)
                .put(jpeg, 0, 20)
                .put(clockwise)
                .put(jpeg, 20, jpeg.length - 20)
                .array());
    assertThat(turned.getWidth()).isEqualTo(32);
    assertThat(turned.getRGB(26, 6) & 255).isGreaterThan(240);
  }

  @Test
  void aPngFollowsItsExifOrientation() throws IOException {
    byte[] png = encode(new BufferedImage(64, 32, BufferedImage.TYPE_USHORT_GRAY), "png");
    byte[] clockwise =
        HexFormat.of()
            .parseHex(
                "0000001a655849664d4d002a00000008000101120003000000010006000000000000d6674b69");
    ByteBuffer file = ByteBuffer.allocate(png.length + clockwise.length);
    file.put(png, 0, 33).put(clockwise).put(png, 33, png.length - 33);
    assertThat(convert(file.array()).getWidth()).isEqualTo(32);
  }

  @ParameterizedTest
  @CsvSource({"16, 1, 1, 0", "16, 1, 2, 1", "8, 1, 2, 1", "16, 2, 3, 0", "16, 2, 4, 1"})
  void channelsThatAreLeftOutAreCounted(int bits, int photometric, int channels, int hidden) {
    int bytes = 8 * channels * bits / 8;
    int[] tags = {
      256,
      8,
      257,
      1,
      258,
      bits,
      259,
      1,
      262,
      photometric,
      273,
      128,
      277,
      channels,
      279,
      bytes,
      338,
      0
    };
    // The last tag marks the extra channel as data rather than transparency.
    byte[] tiff = tiff(hidden > 0 ? tags : Arrays.copyOf(tags, tags.length - 2), bytes);
    assertThat(page(tiff, 0).hiddenChannels()).isEqualTo(hidden);
  }

  /// A TIFF with these pairs of tag and value, and space for its pixels at offset 128.
  private static byte[] tiff(int[] tags, int bytes) {
    ByteBuffer tiff =
        ByteBuffer.allocate(128 + bytes)
            .putInt(0x4d4d002a)
            .putInt(8)
            .putShort((short) (tags.length / 2));
    for (int i = 0; i < tags.length; i += 2) {
      tiff.putShort((short) tags[i]).putShort((short) 3).putInt(1).putInt(tags[i + 1] << 16);
    }
    return tiff.array();
  }

  @Test
  void aFileThatClaimsTooMuchIsRefusedAndTheNextIsShown() throws IOException {
    byte[] good = encode(new BufferedImage(4, 4, BufferedImage.TYPE_BYTE_GRAY), "bmp");
    ByteBuffer wide =
        ByteBuffer.wrap(good.clone())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(18, 40_000)
            .putInt(22, 40_000);
    assertThatThrownBy(() -> convert(wide.array())).hasMessageContaining("too large");
    assertThatThrownBy(() -> convert(new byte[100])).hasMessageContaining("damaged");
    // The decoder runs out of memory for 8,900 by 8,900 pixels of 64 bits.
    ByteBuffer deep = ByteBuffer.allocate(20_000).putInt(0x4d4d002a);
    new Page(64, 3, 1, false, 0, 1).appendTo(deep, 0);
    deep.putShort(deep.getInt(4) + 10, (short) 8900).putShort(deep.getInt(4) + 22, (short) 8900);
    assertThatThrownBy(() -> convert(deep.array())).hasMessageContaining("too large");
    assertThat(convert(good).getWidth()).isEqualTo(4);
  }

  @Test
  void aDecoderThatDoesNotAnswerIsEnded() {
    var impatient = new DecoderProcess(sandbox, () -> Duration.ofMillis(50));
    assertThatThrownBy(
            () -> impatient.convert(new DecoderProcess.Request(100, 0, 0, 1), (_, _) -> {}))
        .hasMessageContaining("too large");
  }

  private static Stream<ProcessHandle> decoders() {
    return ProcessHandle.current()
        .descendants()
        .filter(it -> it.info().command().orElse("").endsWith("/java"))
        .filter(it -> it.info().commandLine().orElse("").contains("-Xmx448m"));
  }

  private static BufferedImage convert(byte[] file) throws IOException {
    return pixels(page(file, 0));
  }

  private static BufferedImage pixels(Picture picture) throws IOException {
    return ImageIO.read(new ByteArrayInputStream(picture.jpeg().toArray()));
  }

  private static Picture page(byte[] file, int page) {
    return decoder.convert(
        new DecoderProcess.Request(100, page, 50, file.length),
        (range, sink) -> {
          if (range instanceof ByteRange.Between(long first, long last)) {
            new PrintStream(sink, false, UTF_8).write(file, (int) first, (int) (last - first + 1));
          }
        });
  }

  private static byte[] encode(BufferedImage image, String format) throws IOException {
    var bytes = new ByteArrayOutputStream();
    ImageIO.write(image, format, bytes);
    return bytes.toByteArray();
  }
}
