package dev.millrace.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class RawTextTest {
  @Test
  void utf8IsItself() {
    String text = "a\u00fc\u65e5\ud83d\ude00\ufffd";
    assertThat(RawText.of(text.getBytes(UTF_8))).isEqualTo(text);
    assertThat(RawText.hasInvalidUtf8(text)).isFalse();
    assertThat(RawText.forDisplay(text)).isEqualTo(text);
  }

  @Test
  void otherBytesAreKeptApartAndShownByNumber() {
    String one = RawText.of(new byte[] {'k', (byte) 0xff});
    String other = RawText.of(new byte[] {'k', (byte) 0xfe});
    assertThat(one).isNotEqualTo(other);
    assertThat(RawText.hasInvalidUtf8(one)).isTrue();
    assertThat(RawText.forDisplay(one + "/" + other)).isEqualTo("k\\xff/k\\xfe");
    assertThat(Text.printable(one)).isEqualTo("k\\xff");
  }

  @Test
  void anyBytesComeBack() {
    long seed = 20261201;
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = new byte[random.nextInt(8)];
      random.nextBytes(bytes);
      assertThat(RawText.bytes(RawText.of(bytes))).isEqualTo(bytes);
    }
    byte[] cut = "\ud83d\ude00".getBytes(UTF_8);
    byte[] half = {cut[0], cut[1], cut[2], 'x', cut[0]};
    assertThat(RawText.bytes(RawText.of(half))).isEqualTo(half);
  }
}
