package dev.millrace.console.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FailureTextTest {
  private static FailureText of(String code, Map<String, String> details) {
    return FailureText.of("any words", Optional.of(new ErrorInfo(code, details)));
  }

  @Test
  void aRaisedLimitIsShownBesideTheRequestedOne() {
    ErrorInfo info =
        ErrorInfo.of(ErrorCode.LIMIT_HIT)
            .with(ErrorInfo.REASON, "memory-limit")
            .with("limit", 128 << 20)
            .with("requestedLimit", 64 << 20);
    assertThat(FailureText.of("out of memory", Optional.of(info)).title())
        .isEqualTo("Out of memory (limit: 64.0 MiB, raised to 128 MiB for the retry)");
  }

  @Test
  void theWordsComeFromTheDetails() {
    FailureText text =
        of(
            "PROGRAM_FAILED",
            Map.of(
                "reason",
                "command-not-found",
                "command",
                "awkk",
                "input",
                "mr://lab/mouse-1/weights.csv"));

    assertThat(text.title()).isEqualTo("Command not found: awkk");
    assertThat(text.location()).isEqualTo("Failed on mouse-1/weights.csv");
    assertThat(text.technical()).isEqualTo("any words");
    assertThat(of("LIMIT_HIT", Map.of("reason", "time-limit", "limit", "120000")).sentences())
        .isEqualTo(
            "Out of time (limit: 2 min). Raise “Time limit” in the options, and run it again.");
    assertThat(of("QUOTA_EXCEEDED", Map.of("bucket", "lab")).title()).endsWith("bucket “lab”");
  }

  @Test
  void aRunOverSeveralFilesBlamesNoSingleOne() {
    assertThat(
            of("PROGRAM_FAILED", Map.of("input", "a", "lastInput", "f", "inputs", "6")).location())
        .isEqualTo("Failed on one of 6 files, from a to f");
  }

  @Test
  void aHintReplacesTheGeneralAdvice() {
    var details =
        Map.of(
            "reason",
            "exit-code",
            "exitCode",
            "2",
            "hint",
            "the input is compressed: see --unpack");

    assertThat(of("PROGRAM_FAILED", details).advice())
        .isEqualTo("The input is compressed: see “Decompress gzip and zstd inputs first”.");
  }

  @Test
  void unknownAndIncompleteDetailsFallBackToTheMessage() {
    var message = new FailureText("any words", "", "", "");

    assertThat(of("NEWER_CODE", Map.of("reason", "newer"))).isEqualTo(message);
    assertThat(of("PROGRAM_FAILED", Map.of("reason", "exit-code", "exitCode", "x")))
        .isEqualTo(message);
    assertThat(FailureText.of("any words", Optional.empty())).isEqualTo(message);
  }
}
