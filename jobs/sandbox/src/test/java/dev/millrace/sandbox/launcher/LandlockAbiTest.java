package dev.millrace.sandbox.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The choice of the Landlock version, given what a kernel reports and how it answers a ruleset.
final class LandlockAbiTest {
  @ParameterizedTest
  @CsvSource({
    "-38, -38, 0", // ENOSYS
    "4, 9, 4",
    "6, 9, 6",
    "6, -22, 5", // EINVAL: the scope is unknown
    "7, -7, 5", // E2BIG: the field for scopes is unknown
    "6, -12, 6" // ENOMEM
  })
  void onlyARejectedScopeLowersTheVersion(int reported, int ruleset, int used) {
    List<Integer> closed = new ArrayList<>();
    assertThat(Landlock.usableAbi(reported, _ -> ruleset, closed::add)).isEqualTo(used);
    assertThat(closed).isEqualTo(used >= 6 && ruleset >= 0 ? List.of(ruleset) : List.of());
  }
}
