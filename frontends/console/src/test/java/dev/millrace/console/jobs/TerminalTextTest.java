package dev.millrace.console.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.console.jobs.TerminalText.Span;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class TerminalTextTest {
  @Test
  void aProgressBarOverwritesItsLine() {
    assertThat(text("start\n 10%\r 55%\r100%\ndone\n")).isEqualTo("start\n100%\ndone");
    assertThat(text("loading\rok\n")).isEqualTo("okading");
    assertThat(text("loading\r^[Kok")).isEqualTo("ok");
    assertThat(text("loading^[2K^[1Gok")).isEqualTo("ok");
    assertThat(text("wait |\b/\b-")).isEqualTo("wait -");
    assertThat(text("50%^[3D99%")).isEqualTo("99%");
  }

  @Test
  void aCarriageReturnAloneErasesNothing() {
    assertThat(text("one\r\ntwo\r\n50%\r")).isEqualTo("one\ntwo\n50%");
  }

  @Test
  void nestedProgressBarsKeepTheirOwnLines() {
    assertThat(text("\router 0\n\rinner 0^[A\n\rinner 9^[A\router 1"))
        .isEqualTo("outer 1\ninner 9");
  }

  @Test
  void coloursBecomeClassesAndLastAcrossLines() {
    assertThat(spans("^[1;31mbad\nworse^[22m red^[39m plain^[92mok^[m."))
        .containsExactly(
            new Span("bad\nworse", "ansi-red ansi-bold"),
            new Span(" red", "ansi-red"),
            new Span(" plain", ""),
            new Span("ok", "ansi-green"),
            new Span(".", ""));
  }

  @Test
  void theNumbersOfAnExtendedColourAreNotReadAsStyles() {
    assertThat(spans("^[48;5;31ma^[38;5;196mb^[38;2;0;200;1mc^[38:2::0:0:255md^[38;5me"))
        .containsExactly(
            new Span("a", ""),
            new Span("b", "ansi-red"),
            new Span("c", "ansi-green"),
            new Span("de", "ansi-blue"));
  }

  @Test
  void otherSequencesNeitherShowNorHideAnything() {
    assertThat(text("a^[2J^[H^[?25l^(Bb^]8;;file:///x^\\link^]8;;^\\^[8mc\0^[3"))
        .isEqualTo("ablinkc\\x00");
    assertThat(text("^]0;an unfinished title\nerror")).isEqualTo("\nerror");
  }

  @Test
  void randomOutputNeverFailsAndStaysSmall() {
    List<String> parts =
        List.of(
            "^",
            "[",
            "]",
            "99999999999",
            ";",
            ":",
            "38",
            "5",
            "2",
            "\r",
            "\n",
            "\b",
            "é😀",
            "A",
            "B",
            "C",
            "D",
            "G",
            "K",
            "m",
            "^[",
            "^[999C",
            "^[2K",
            "^[999A");
    for (int seed = 0; seed < 500; seed++) {
      String output =
          new Random(seed)
              .ints(200, 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      assertThat(text(output))
          .as("seed %d", seed)
          .doesNotContain("\u001b", "\r")
          .hasSizeLessThan(5 * output.length());
    }
  }

  /// A caret stands for the escape character.
  private static List<Span> spans(String output) {
    return TerminalText.of(output.replace('^', '\u001b'));
  }

  private static String text(String output) {
    return spans(output).stream().map(Span::text).collect(Collectors.joining());
  }
}
