package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SkippingOutputTest {
  /// The check value of CRC-32C: that of `123456789`.
  private static final long CRC = 0xe3069283L;

  private final ByteArrayOutputStream sink = new ByteArrayOutputStream();
  private final SkippingOutput rest = new SkippingOutput(sink, 9, Optional.of(CRC));

  @Test
  void theRestFollowsTheBytesThatTheReaderHas() throws IOException {
    rest.write("1234".getBytes(UTF_8));
    rest.write("56789ab".getBytes(UTF_8));
    rest.write('c');
    rest.verify();
    assertThat(sink.toString(UTF_8)).isEqualTo("abc");
  }

  @Test
  void nothingFollowsOtherBytes() {
    assertThatThrownBy(() -> rest.write("023456789ab".getBytes(UTF_8)))
        .hasMessageContaining("different output");
    assertThat(sink.size()).isZero();
  }

  @Test
  void anAnswerThatHasBecomeShorterIsRefused() throws IOException {
    rest.write("1234".getBytes(UTF_8));
    assertThatThrownBy(rest::verify).hasMessageContaining("different output");
  }
}
