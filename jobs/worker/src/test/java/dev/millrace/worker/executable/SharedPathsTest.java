package dev.millrace.worker.executable;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedPathsTest {
  @ParameterizedTest
  @ValueSource(strings = {"cat >/tmp/x", "cd /tmp", "sort -T/tmp", "tool --work='/tmp/a'"})
  void onlyTheLevelNoneSharesTmp(String command) {
    assertThat(SharedPaths.foldersMentionedIn(false, command, List.of())).containsExactly("/tmp");
    assertThat(SharedPaths.foldersMentionedIn(true, command, List.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cat > ${TMPDIR:-/tmp}/x",
        "os.environ.get('TMPDIR', '/tmp')",
        "mkdir ./tmp a/tmp $HOME/tmp \"$dir\"/tmp ${dir}/tmp /tmpfs",
        "/tmp/ipykernel_12/345.py"
      })
  void otherPathsDoNotCount(String command) {
    assertThat(SharedPaths.foldersMentionedIn(false, command, List.of())).isEmpty();
  }

  @Test
  void shippedScriptsAreSearchedButNotBinaries(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("tool"), "\177ELF /tmp/x");
    Files.writeString(folder.resolve("sim.py"), "open('/dev/shm/work')");
    assertThat(SharedPaths.foldersMentionedIn(false, "sim.py", List.of(folder)))
        .containsExactly("/dev/shm");
  }
}
