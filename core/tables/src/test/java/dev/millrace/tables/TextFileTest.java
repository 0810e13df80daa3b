package dev.millrace.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Text is decoded as its byte order mark or the user says, and is never guessed.
final class TextFileTest {
  private static final String CZECH = "id;name\r\n1;Jiří Dvořák;x\r\n";
  private static final byte[] CZECH_EXPORT = CZECH.getBytes(Charset.forName("windows-1250"));

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aByteOrderMarkDecidesAndIsRemoved(String charset) {
    for (String text : List.of("", CZECH, "é😀\n".repeat(20_000))) {
      byte[] file = ("\uFEFF" + text).getBytes(Charset.forName(charset));
      assertThat(TextFile.decode(file)).isEqualTo(text);
      assertThat(TextFile.decode(file, Optional.of("windows-1252"), true)).isEqualTo(text);
    }
  }

  @Test
  void theQuestionShowsTheCellInEachSuggestedEncoding() {
    FormatQuestion question = failure(CZECH_EXPORT, Optional.empty()).question().orElseThrow();

    assertThat(question.question()).isEqualTo("line 2 is not UTF-8 text");
    assertThat(question.choices())
        .startsWith(
            new FormatQuestion.Choice("windows-1252", "Western European: 'Jiøí Dvoøák'"),
            new FormatQuestion.Choice("windows-1250", "Central European: 'Jiří Dvořák'"));
    assertThat(TextFile.decode(CZECH_EXPORT, Optional.of("windows-1250"), true)).isEqualTo(CZECH);
  }

  @Test
  void anAnswerThatFailsIsNotSuggestedAgain() {
    var failure = failure(new byte[] {'a', (byte) 0x81}, Optional.of("cp1252"));

    assertThat(failure).hasMessage("line 1 is not windows-1252 text");
    assertThat(failure.question().orElseThrow().choices())
        .map(FormatQuestion.Choice::value)
        .startsWith("iso-8859-1")
        .doesNotContain("windows-1252");
  }

  @Test
  void noAnswerIsOfferedAgainstAByteOrderMark() {
    byte[] file = "\uFEFFa\nbc".getBytes(UTF_8);
    file[5] = (byte) 0xff;

    assertThat(failure(file, Optional.empty()).inTable("a.csv"))
        .isInstanceOf(UnreadableTableException.class)
        .hasMessageStartingWith("a.csv: line 2 is not UTF-8 text, although");
  }

  @Test
  void onlyTheStartOfAFileMayEndWithinACharacter() {
    byte[] cut = Arrays.copyOf("a€".getBytes(UTF_8), 3);

    assertThat(TextFile.decode(cut, Optional.empty(), false)).isEqualTo("a");
    assertThatThrownBy(() -> TextFile.decode(cut)).isInstanceOf(InvalidTextException.class);
  }

  @Test
  void theLineIsRightWhereverTheInvalidByteIs() {
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      int lines = random.nextInt(9000);
      String line = "é€".repeat(random.nextInt(3)) + List.of("\n", "\r\n", "\r").get(seed % 3);
      byte[] file = (line.repeat(lines) + "?x" + line).getBytes(UTF_8);
      file[lines * line.getBytes(UTF_8).length] = (byte) 0xe9;

      assertThat(failure(file, Optional.empty()))
          .as("seed %s", seed)
          .hasMessage("line %s is not UTF-8 text", lines + 1);
    }
  }

  private static InvalidTextException failure(byte[] file, Optional<String> encoding) {
    return catchThrowableOfType(
        InvalidTextException.class, () -> TextFile.decode(file, encoding, true));
  }
}
