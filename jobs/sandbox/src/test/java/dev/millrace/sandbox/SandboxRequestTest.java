package dev.millrace.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.runtime.Sandboxes;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SandboxRequestTest {
  private static SandboxRequest request(
      List<String> command, Map<String, String> environment, List<ReadOnlyFile> files) {
    return new SandboxRequest(
        command, environment, files, Sandboxes.LIMITS, false, List.of(), Optional.empty());
  }

  private static void refused(Runnable making, String message) {
    assertThatThrownBy(making::run)
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessage(message);
  }

  @Test
  void anOrderNamesAProgram() {
    refused(
        () -> request(List.of(), Map.of(), List.of()),
        "command: it names no program: give a program");
    refused(
        () -> request(List.of("", "x"), Map.of(), List.of()),
        "command: it names no program: give a program");
    refused(
        () -> request(List.of("a", "b\0c"), Map.of(), List.of()),
        "command: it contains a NUL character: remove it");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1A", "A B", "A=B", "Ä", "A\n"})
  void variablesHaveNames(String name) {
    assertThatThrownBy(() -> request(List.of("x"), Map.of(name, "v"), List.of()))
        .hasMessageEndingWith(": not a valid name of a variable: use letters, digits and _");
  }

  /// The system would refuse these orders, too, but with an unclear message.
  @Test
  void aWordThatTheSystemDoesNotTakeIsRefused() {
    String longest = "é".repeat(SandboxRequest.MAX_WORD_BYTES / 2) + "e";
    request(List.of("x", longest), Map.of("A", "y".repeat(131_069)), List.of());
    refused(
        () -> request(List.of("x", longest + "e"), Map.of(), List.of()),
        "command: more than the 131071 bytes that the system allows: give the rest by standard"
            + " input");
    refused(
        () -> request(List.of("x"), Map.of("A", "y".repeat(131_070)), List.of()),
        "variable 'A': more than the 131071 bytes that the system allows: shorten it");
  }

  @Test
  void whatIsTooMuchIsRefused() {
    refused(
        () -> request(Collections.nCopies(6, "y".repeat(100_000)), Map.of(), List.of()),
        "command: with its environment it has 600000 characters: give at most 524288, and the rest"
            + " by standard input");
    refused(
        () ->
            request(
                List.of("x"),
                Map.of(),
                Collections.nCopies(257, new ReadOnlyFile(Path.of("/x"), "/program/x", false))),
        "program files: 257 are too many: give at most 256");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/program/",
        "/program",
        "x",
        "/usr/x",
        "/program/../x",
        "/program/a//b",
        "/program/./a",
        "/program/a/",
        "/program/a\0"
      })
  void filesLieUnderTheirFolder(String inside) {
    assertThatThrownBy(() -> new ReadOnlyFile(Path.of("/x"), inside, false))
        .hasMessageEndingWith("not a normal path under /program/: name it /program/NAME");
  }

  @Test
  void filesAreNamedOnceAndWhole() {
    refused(
        () -> new ReadOnlyFile(Path.of("x"), "/program/x", false),
        "program file 'x': not absolute: give the file's whole path");
    ReadOnlyFile file = new ReadOnlyFile(Path.of("/x"), "/program/x", false);
    refused(
        () -> request(List.of("x"), Map.of(), List.of(file, file)),
        "program file '/program/x': it is there twice: name it once");
  }

  @Test
  void limitsMakeSense() {
    refused(
        () -> new SandboxLimits(1 << 20, 1, 1, 1 << 20, 1),
        "limit 'memory': 1048576 is out of range: give 8 MiB or more");
    refused(
        () -> new SandboxLimits(1 << 30, 0, 1, 1 << 20, 1),
        "limit 'processes': 0 is out of range: give 1 or more");
    refused(
        () -> new SandboxLimits(1 << 30, 1, Double.NaN, 1 << 20, 1),
        "limit 'cores': NaN is out of range: give 0.01 to 4096");
    refused(
        () -> new SandboxLimits(1 << 30, 1, 1, 0, 1),
        "limit 'scratch': 0 is out of range: give 64 KiB or more");
    refused(
        () -> new SandboxLimits(1 << 30, 1, 1, 1 << 20, 0),
        "limit 'time': 0 is out of range: give 1 ms or more");
  }
}
