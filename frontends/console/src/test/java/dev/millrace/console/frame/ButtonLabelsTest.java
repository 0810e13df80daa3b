package dev.millrace.console.frame;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ButtonLabelsTest {
  @Test
  void aCommandBecomesItsButton() {
    assertThat(
            ButtonLabels.of(
                "run 'millrace backup run', or accept it with 'millrace backup opt-out'"))
        .isEqualTo(
            "choose “Back up now” under Backup, or accept it with “Opt out of backups” under Backup");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run 'millrace backup init' with --recovery-key-stdin",
        "review 'millrace backup resume --dry-run'",
        "run 'millrace remove $1 --lost'"
      })
  void aCommandWithoutAButtonStays(String message) {
    assertThat(ButtonLabels.of(message)).isEqualTo(message);
  }
}
