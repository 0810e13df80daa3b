package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell;
import dev.millrace.cli.Shell.Outcome;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `restore -r` and `restore --at`.
final class RestoreTest {
  @TempDir Path folder;
  private Shell shell;
  private Instant then = Instant.EPOCH;

  @BeforeEach
  void aFolderWithAHistory() {
    shell = new Shell(folder);
    shell.run("mb", "lab");
    for (String key : List.of("d/changed", "d/deleted", "d/same", "d/long-gone", "d-beside")) {
      put(key, "first");
    }
    shell.run("rm", "lab/d/long-gone");
    then = Instant.ofEpochMilli(shell.millrace.clock.currentMillis());
    shell.millrace.clock.advanceMillis(1);
    put("d/changed", "second");
    put("d/new", "second");
    shell.run("rm", "lab/d/deleted", "lab/d-beside");
  }

  private void put(String key, String content) {
    shell.input = content.getBytes(UTF_8);
    assertThat(shell.run("put", "-", "lab/" + key).status()).isZero();
  }

  @Test
  void withoutATimeOnlyDeletedObjectsComeBack() {
    assertThat(shell.run("restore", "-r", "lab/d").out()).isEqualTo("restored 2 objects\n");
    assertThat(shell.keys("lab"))
        .containsExactly("d/changed", "d/deleted", "d/long-gone", "d/new", "d/same");
    assertThat(shell.stored("lab", "d/changed")).isEqualTo("second");
  }

  @Test
  void aSingleFileNeedsNoVersionIfItIsDeleted() {
    assertThat(shell.run("restore", "lab/d/deleted").out()).isEqualTo("restored 1 object\n");
    assertThat(shell.keys("lab")).containsExactly("d/changed", "d/deleted", "d/new", "d/same");
    assertThat(shell.run("restore", "lab/d/changed").err()).contains("isn't deleted", "--version");
    assertThat(shell.run("restore", "lab/d").err()).contains("--recursive");
  }

  @Test
  void withATimeEachObjectIsAsItWasAndNewerOnesStay() {
    Outcome outcome = shell.run("restore", "-r", "lab/d/", "--at", then.toString());
    assertThat(outcome.out()).isEqualTo("restored 2 objects\n");
    assertThat(outcome.err()).contains("kept 1 object", "--delete");
    assertThat(shell.keys("lab")).containsExactly("d/changed", "d/deleted", "d/new", "d/same");
    assertThat(shell.stored("lab", "d/changed")).isEqualTo("first");

    String withOffset = then.atOffset(ZoneOffset.ofHours(2)).toString();
    assertThat(shell.run("restore", "-r", "lab/d/", "--at", withOffset, "--delete").out())
        .isEqualTo("restored 0 objects, removed 1\n");
    assertThat(shell.keys("lab")).containsExactly("d/changed", "d/deleted", "d/same");
  }

  @Test
  void aDryRunChangesNothing() {
    List<String> before = shell.keys("lab");
    Outcome outcome =
        shell.run("restore", "-r", "lab/d/", "--at", then.toString(), "--delete", "-n", "--json");
    assertThat(outcome.json().findValuesAsString("action"))
        .containsExactly("restore", "restore", "remove");
    assertThat(shell.keys("lab")).isEqualTo(before);
  }

  @Test
  void wrongUsageIsRefused() {
    assertThat(shell.run("restore", "lab/d/").status()).isEqualTo(2);
    assertThat(shell.run("restore", "-r", "lab/d/", "--delete").status()).isEqualTo(2);
    assertThat(shell.run("restore", "-r", "lab/d/", "--at", "noon").err()).contains("invalid time");
    assertThat(shell.run("restore", "-r", "lab/typo/").status()).isEqualTo(1);
    assertThat(shell.run("restore", "-r", "lab/typo/").err()).contains("millrace backup ls");
  }
}
