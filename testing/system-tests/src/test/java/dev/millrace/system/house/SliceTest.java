package dev.millrace.system.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The slices of the full tier, of which continuous integration runs one.
final class SliceTest {
  private static final Repository REPOSITORY = Repository.here();
  private static final String TAG = "Tag(\"full\")";

  @TempDir Path temp;

  /// Maven selects a slice by the names of classes, so it would miss a test that inherits its tag.
  @Test
  void everySlowClassIsInOneSlice() throws Exception {
    List<String> tagged = new ArrayList<>();
    for (Path path : REPOSITORY.written()) {
      String name = String.valueOf(path.getFileName());
      if (name.endsWith(".java") && Repository.text(path).contains(TAG)) {
        assertThat(name).as("a class with the tag").endsWith("Test.java");
        assertThat(name).as("a class with the tag").doesNotStartWith("Abstract");
        tagged.add(name.replace(".java", ""));
      }
    }

    List<String> dealt = new ArrayList<>();
    int count = Integer.parseInt(run("testing/slice --count").out().strip());
    for (int slice = 1; slice <= count; slice++) {
      dealt.addAll(run("testing/slice " + slice).out().lines().toList());
    }

    assertThat(dealt).contains("RollingUpgradeTest").containsExactlyInAnyOrderElementsOf(tagged);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--slice", "--slice 0", "--slice=13", "--with-slice x"})
  void anUnknownSliceIsRefused(String options) throws Exception {
    Cli.Result refused = run("check " + options);

    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.errorLine()).contains("give a number from 1 to 12");
  }

  private Cli.Result run(String command) throws Exception {
    return Cli.of(temp, temp).shell("\"${MILLRACE%/*}\"/" + command);
  }
}
