package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PercentCodingTest {
  @Test
  void onlyUnreservedCharactersStayAsTheyAre() {
    String text = "aZ9-._~ /+*%2Fü";
    assertThat(PercentCoding.encode(text)).isEqualTo("aZ9-._~%20%2F%2B%2A%252F%C3%BC");
    assertThat(PercentCoding.decodeStrictly("key", PercentCoding.encode(text))).isEqualTo(text);
  }

  @Test
  void onlyStrictDecodingRefusesCharactersThatAreNotEncoded() {
    assertThat(PercentCoding.decode("ü +%c3%bc", IllegalStateException::new)).isEqualTo("ü +ü");
    assertThatThrownBy(() -> PercentCoding.decodeStrictly("key", "ü"))
        .hasMessageContaining("must be percent-encoded");
  }

  @Test
  void malformedTextIsRefusedWithTheCallersFailure() {
    for (String text : List.of("%", "a%4", "%4g", "%ü", "%ff", "%C3")) {
      assertThatThrownBy(() -> PercentCoding.decode(text, IllegalStateException::new), text)
          .isInstanceOf(IllegalStateException.class);
    }
  }
}
