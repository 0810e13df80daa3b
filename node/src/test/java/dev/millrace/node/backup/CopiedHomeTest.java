package dev.millrace.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two homes that are copies of each other share a backup target.
@Tag("slow")
final class CopiedHomeTest {
  @TempDir Path temp;
  private BackupShell shell;

  @BeforeEach
  void begin() {
    shell = new BackupShell(temp);
    shell.ok("mb lab");
    shell.init("usb");
  }

  private void copy(String from, String to) throws IOException {
    Path root = temp.resolve(from);
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.toList()) {
        Files.copy(
            file,
            temp.resolve(to).resolve(root.relativize(file)),
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCopyNeitherPrunesNorAdoptsTheSnapshotsOfTheOriginal(boolean hadSnapshot)
      throws IOException {
    if (hadSnapshot) {
      shell.snapshot();
    }
    copy("home", "copy");
    String original = shell.snapshot();

    shell.ok("backup verify --home copy");
    for (String action : new String[] {"run", "prune --keep 1y"}) {
      assertThat(shell.fails("backup " + action + " --home copy"))
          .contains("another copy of this home", "--recovery-key-stdin");
    }
    String later = shell.snapshot();

    assertThat(shell.ok("backup init usb KEY --home copy")).contains(original, later);
    shell.ok("backup run --home copy");
    shell.ok("backup prune --keep 1y --home copy");
    assertThat(shell.ok("backup ls usb --home copy")).contains(original, later);
    shell.fails("backup run");
  }

  @Test
  void aCopyThatActsFirstIsRefusedButARenamedHomeIsNot() throws IOException {
    String first = shell.snapshot();
    shell.snapshot();
    copy("home", "copy");

    for (String action : new String[] {"run", "prune --keep 1y"}) {
      assertThat(shell.fails("backup " + action + " --home copy"))
          .contains("another copy of this home", "--recovery-key-stdin");
    }

    Files.move(temp.resolve("home"), temp.resolve("renamed"));
    shell.ok("backup run --home renamed");
    assertThat(shell.ok("backup ls usb --home renamed")).contains(first);
  }

  @Test
  void aClonedMachineIsRefusedOnceTheOriginalHasWritten() throws IOException {
    copy("home", "copy");
    // A disk image keeps inodes and creation times, which is as if nothing had been recorded.
    Files.delete(temp.resolve("copy/backup.home"));
    shell.snapshot();

    assertThat(shell.fails("backup run --home copy")).contains("its newest snapshot was written");
  }

  @Test
  void aHomeWhoseCatalogWentBackInTimeStillBacksUp() throws IOException {
    shell.snapshot();
    copy("home/catalog", "earlier");
    shell.snapshot();
    Files.move(temp.resolve("home/catalog"), temp.resolve("later"));
    Files.move(temp.resolve("earlier"), temp.resolve("home/catalog"));

    shell.snapshot();
  }
}
