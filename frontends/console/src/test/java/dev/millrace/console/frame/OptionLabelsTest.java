package dev.millrace.console.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OptionLabelsTest {
  /// A text in the sources that has an option after a word.
  private static final Pattern ADVICE = Pattern.compile("\"([^\"\\n]*[a-z:;] --[a-z][^\"\\n]*)\"");

  @ParameterizedTest
  @ValueSource(strings = {"program", "worker", "sql", "instructions"})
  void noNoteOrFailureOfAJobNamesAnOption(String module) throws IOException {
    List<String> messages =
        ADVICE
            .matcher(sources("jobs/" + module + "/src/main/java"))
            .results()
            .map(found -> found.group(1))
            // No form can cause a message about this option.
            .filter(text -> !text.startsWith("--header-prefix"))
            .toList();
    assertThat(messages)
        .isNotEmpty()
        .allSatisfy(text -> assertThat(shown("job: it failed: " + text)).doesNotContain("--"));
  }

  @Test
  void theFormHasEachLabel() throws IOException {
    assertThat(sources("frontends/console/src/main/jte/jobs"))
        .contains(OptionLabels.LABELS.values());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "a: it can't be cut: add --split whole|a: it can't be cut: choose “Once for each file”",
        "a: b: add --ok-status 0,1 if so|a: b: enter 0,1 under “Success exit codes” if so",
        "sql: it is full: allow more with --scratch|sql: it is full: ask an administrator to run it with a higher limit",
        "a: b: check the name, or ship it with --ship FILE|a: b: check the name",
        "a: add --answer x=1 (one) or --answer x=2|a: enter under “File format answers”: x=1 (one) or x=2"
      })
  void adviceNamesWhatThePageHas(String message, String expected) {
    assertThat(shown(message)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a: command 'curl -s --header 1 $1': exit code 2, 'it can't take option --files': correct it",
        "sql: line 1: could not convert '--x' or \"a --each b\"",
        "lab/a --files.txt: it exists already: choose another name"
      })
  void theTextOfAUserStays(String message) {
    assertThat(shown(message)).isEqualTo(message);
  }

  private static String shown(String message) {
    return MessageSentences.withoutTerminal(OptionLabels.ofQuery(message));
  }

  private static String sources(String folder) throws IOException {
    var all = new StringBuilder();
    try (Stream<Path> files = Files.walk(Checkout.resolve(folder))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(Files.readString(file));
      }
    }
    return all.toString();
  }
}
