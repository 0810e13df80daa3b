package dev.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Real shells must read each quoted word as the text that it was.
final class ShellWordsTest {
  private static final List<String> PIECES =
      List.of(
          "'",
          "\\",
          "\\n",
          "$HOME",
          "$(echo x)",
          "`echo x`",
          "$'",
          "{a,b}",
          "{1..3}",
          "*",
          "[a]",
          "~",
          "#",
          "a=~",
          "7",
          "f",
          "\n",
          "\r\n",
          "\t",
          "ä",
          "\u0085",
          "\u00a0",
          "\u202e",
          "\u2028",
          "\ud83d\udca9",
          RawText.of(new byte[] {(byte) 0xff}));

  @TempDir private Path folder;

  private static List<String> words() {
    long seed = Long.getLong("millrace.seed", 1);
    System.out.println("ShellWordsTest: replay with -Dmillrace.seed=" + seed);
    var random = new SplittableRandom(seed);
    Stream<String> single = IntStream.range(1, 256).mapToObj(Character::toString);
    Stream<String> mixed = Stream.generate(() -> word(random)).limit(2000);
    return Stream.of(single, PIECES.stream(), mixed).flatMap(words -> words).toList();
  }

  private static String word(SplittableRandom random) {
    return Stream.generate(() ->
            random.nextBoolean()
                ? PIECES.get(random.nextInt(PIECES.size()))
                : Character.toString(random.nextInt(1, 128)))
        .limit(random.nextInt(7))
        .collect(Collectors.joining());
  }

  /// Returns the arguments that a command receives when `shell` reads `line`.
  private List<String> arguments(String shell, String locale, String line)
      throws IOException, InterruptedException {
    Files.write(folder.resolve("a"), RawText.bytes("printf '%s\\0' " + line + "\n"));
    var builder = new ProcessBuilder(shell, "a").directory(folder.toFile());
    builder.environment().put("LC_ALL", locale);
    Process process = builder.redirectErrorStream(true).start();
    String output = RawText.of(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(output).isZero();
    return List.of(output.substring(0, output.length() - 1).split("\0", -1));
  }

  @ParameterizedTest
  @CsvSource({"sh,C", "sh,C.UTF-8", "bash,C", "bash,C.UTF-8"})
  void everyShellReadsLiteralsUnchanged(String shell, String locale) throws Exception {
    List<String> words = words();
    assertThat(arguments(shell, locale, ShellWords.literals(words))).isEqualTo(words);
  }

  @ParameterizedTest
  @ValueSource(strings = {"C", "C.UTF-8"})
  void bashReadsADisplayedLineUnchangedInAnyLocale(String locale) throws Exception {
    List<String> words = words();
    String line = ShellWords.line(words);
    assertThat(line).doesNotContainPattern("[\\p{Cc}\\p{Cs}\\u2028\\u202e]");
    assertThat(arguments("bash", locale, line)).isEqualTo(words);
  }

  @Test
  void shReadsADisplayedLineWithoutControlCharactersUnchanged() throws Exception {
    List<String> words = words().stream().filter(it -> it.matches("[ -~ä]*")).toList();
    assertThat(arguments("sh", "C", ShellWords.line(words))).isEqualTo(words);
  }

  @Test
  void aDisplayedWordIsQuotedOnlyIfNecessary() {
    assertThat(ShellWords.line(List.of("--in=mr://a/b.csv", "", "=ls", "it's", "a\tb\n\u001b")))
        .isEqualTo("--in=mr://a/b.csv '' '=ls' 'it'\\''s' $'a\\tb\\n\\033'");
  }
}
