package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The copies of local files that `run FILE` leaves.
final class InputsTest {
  @TempDir Path folder;

  @Test
  void copiesAreListedAndFreed() {
    Shell shell = new Shell(folder);
    copy(shell, "stdin-1", "x".repeat(1300));
    copy(shell, "ab12", "12345");
    shell.store("mine", "kept", "1");
    assertThat(shell.run("inputs").out().lines())
        .containsExactly(
            "    SIZE  STORED               COPY OF",
            "     5 B  2026-11-21 08:33:20  ab12",
            "1.27 KiB  2026-11-21 08:33:20  stdin-1");
    assertThat(shell.run("inputs", "--json").json()).hasSize(2);
    assertThat(shell.run("inputs", "fre").err()).contains("did you mean 'free'?");
    assertThat(shell.run("inputs", "free").out()).isEqualTo("freed 2 copies, 1.27 KiB\n");
    assertThat(shell.run("inputs", "--json").json()).isEmpty();
    assertThat(shell.run("inputs", "free", "--json").json().get("freed").asLong()).isZero();
    assertThat(shell.stored("mine", "kept")).isEqualTo("1");
  }

  @Test
  void copiesHaveTheNamesOfTheirFiles() throws IOException {
    Shell shell = new Shell(folder);
    shell.write("b.txt", "b");
    Path a = shell.write("deep/a.txt", "a");
    assertThat(shell.run("run", "count", "b.txt", "deep/a.txt", "-").status()).isZero();
    List<String> lines = shell.run("inputs").out().lines().toList();
    assertThat(lines).hasSize(4);
    assertThat(lines.get(1)).endsWith("  " + folder.toRealPath().resolve("b.txt"));
    assertThat(lines.get(2)).endsWith("  " + a.toRealPath());
    assertThat(lines.get(3)).contains("  stdin-");
    assertThat(shell.run("inputs", "--json").json().findValuesAsString("copyOf"))
        .contains(a.toRealPath().toString());
  }

  @Test
  void ofAPathThatIsTooLongForAKeyTheLastNamesAreKept() {
    String deep = "/folder".repeat(300);
    assertThat(UploadedInputKey.localPathOf(UploadedInputKey.of("id", Path.of(deep + "/file"))))
        .endsWith("/folder/file")
        .startsWith("/folder/")
        .hasSizeBetween(1000 - 64, 1022 - 64);
    assertThat(UploadedInputKey.of("id", Path.of("/" + "x".repeat(2000))).value()).isEqualTo("id");
  }

  private static void copy(Shell shell, String key, String content) {
    shell.millrace.commit(
        BucketName.INPUTS, new ObjectKey(key), content.getBytes(UTF_8), Optional.empty());
  }
}
