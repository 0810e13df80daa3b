package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.BackupScript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// `read_backup.py` extracts the backup of every [OldHome].
@Tag("slow")
@Tag("needs:cryptography")
final class OldBackupsScriptTest {
  private static final String HOMES = "dev.millrace.system.releases.OldHome#withBackups";
  private static final String TARGET = "backup-of-an-old-home";

  @TempDir Path work;

  @ParameterizedTest
  @MethodSource(HOMES)
  void theNewestSnapshotHasEveryVersion(OldHome old) throws Exception {
    BackupScript script = unpack(old);

    BackupScript.Result result = script.run(TARGET, "out", "--all-versions");

    assertThat(result.status()).as(result.err()).isZero();
    assertThat(script.files("out")).isEqualTo(expectedFiles(old));
    assertThat(work.resolve("out/ward/empty")).isEmptyDirectory();
  }

  @ParameterizedTest
  @MethodSource(HOMES)
  void theFirstSnapshotLacksTheFileThatWasErasedLater(OldHome old) throws Exception {
    BackupScript script = unpack(old);
    List<String> snapshots = script.run(TARGET, "--list").out().lines().toList();
    assertThat(snapshots).hasSize(2);
    String first = snapshots.stream().sorted().findFirst().orElseThrow().split("\\s", 2)[0];

    BackupScript.Result result = script.run(TARGET, "out", "--snapshot", first, "--all-versions");

    assertThat(result.status()).as(result.err()).isZero();
    assertThat(script.files("out").keySet())
        .contains("ward/same bytes", "lab/two frames")
        .noneMatch(name -> name.contains("ward/patient") || name.equals("other/copy"));
  }

  private BackupScript unpack(OldHome old) throws IOException {
    old.unpackBackup(work);
    return new BackupScript(work, old.fact("recoveryKey"));
  }

  /// The path and SHA-256 of each version that the earlier release read, except for folders.
  private static Map<String, String> expectedFiles(OldHome old) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String row : old.versions()) {
      List<String> fields = List.of(row.split("\t", -1));
      String name = fields.getFirst();
      if (!fields.getLast().equals("delete marker") && !name.endsWith("/")) {
        files.put(
            fields.get(3).equals("current") ? name : ".versions/" + name + "/" + fields.get(1),
            fields.getLast());
      }
    }
    return files;
  }
}
