package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.BackupOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.SandboxOperations;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Stored data opens: this build verifies, restores and continues the backup of an [OldHome]. Its
/// second snapshot is incremental, and follows a new master key and an erasure. From release 0.4.0
/// on it also follows a new recovery key, and the target is a named disk.
@Tag("full")
@Tag("needs:root")
final class OldBackupsTest {
  private static final String HOMES = "dev.millrace.system.releases.OldHome#withBackups";
  private static final String TARGET = "backup-of-an-old-home";

  @TempDir Path work;

  @ParameterizedTest
  @MethodSource(HOMES)
  void theNewestSnapshotHasEveryVersionAndTheAccounts(OldHome old) throws Exception {
    old.unpackBackup(work);
    assertThat(withKey(old, "verify")).contains("2 snapshots", "no damage");
    withKey(old, "restore");
    try (EmbeddedNode node = EmbeddedNode.open(restored())) {
      OldHomesTest.awaitMigrations(node);
      assertThat(OldHomesTest.versions(node, work)).isEqualTo(old.versions());
      assertThat(node.call(SandboxOperations.GET_POLICY, Operation.NONE).minimum())
          .isEqualTo(old.minimumSandbox());
      node.call(BackupOperations.RESUME, new BackupOperations.ResumeStore(true, Optional.empty()));
      var signIn = new AccountOperations.SignIn("writer", old.fact("password"), Optional.empty());
      assertThat(node.call(AccountOperations.SIGN_IN, signIn).credential().user())
          .isEqualTo("writer");
    }
  }

  @ParameterizedTest
  @MethodSource(HOMES)
  void theFirstSnapshotHasTheVersionsOfItsTimeButNoErasedOne(OldHome old) throws Exception {
    old.unpackBackup(work);
    JsonNode first =
        new ObjectMapper()
            .readTree(withKey(old, "ls --json"))
            .findParents("createdMillis")
            .getFirst();
    assertThat(withKey(old, "restore --snapshot " + first.path("id").asString() + " 2>&1"))
        .contains("erased since the snapshot are left out (1)");
    List<String> expected =
        old.versions().stream()
            .filter(row ->
                Long.parseLong(row.split("\t", -1)[2]) <= first.path("createdMillis").asLong())
            .map(OldBackupsTest::withoutState)
            .toList();
    try (Millrace node = EmbeddedNode.open(restored())) {
      assertThat(OldHomesTest.versions(node, work))
          .map(OldBackupsTest::withoutState)
          .isNotEmpty()
          .isEqualTo(expected);
    }
  }

  /// The home knows its target by a path. A mount that only the commands see puts it there.
  @ParameterizedTest
  @MethodSource(HOMES)
  void theHomeAddsASnapshotToItsTarget(OldHome old) throws Exception {
    old.unpackBackup(work);
    Cli cli =
        Cli.of(old.unpack(work), work)
            .wrappedBy(
                "unshare", "--mount", "sh", "-c", "mount --bind . /media && exec \"$@\"", "sh");
    assertThat(cli.run("backup", "status", "--json").out()).contains(TARGET, "3d,2y");
    Cli.Result run = cli.run("backup", "run");
    assertThat(run.status()).as(run.err()).isZero();

    assertThat(withKey(old, "verify")).contains("3 snapshots", "no damage");
    // The run has given the old rows a second copy too, so the first copies can go.
    restoreBothFromSecondCopies(old);
  }

  static Stream<OldHome> withSecondCopies() throws IOException {
    return OldHome.withBackups().stream().filter(OldHome.withMoves()::contains);
  }

  @ParameterizedTest
  @MethodSource("withSecondCopies")
  void theSecondCopiesOfTheEarlierBuildSuffice(OldHome old) throws Exception {
    old.unpackBackup(work);
    restoreBothFromSecondCopies(old);
  }

  /// Restores the first snapshot and the newest one.
  private void restoreBothFromSecondCopies(OldHome old) throws Exception {
    Path copies = work.resolve(TARGET).resolve("copies");
    try (Stream<Path> files = Files.walk(copies)) {
      for (Path copy : files.filter(Files::isRegularFile).toList()) {
        Files.delete(work.resolve(TARGET).resolve(copies.relativize(copy)));
      }
    }
    String first =
        new ObjectMapper().readTree(withKey(old, "ls --json")).findValue("id").asString();
    withKey(old, "restore --home first --snapshot " + first);
    withKey(old, "restore");
    try (Millrace node = EmbeddedNode.open(restored())) {
      assertThat(OldHomesTest.versions(node, work)).isEqualTo(old.versions());
    }
  }

  private static String withoutState(String row) {
    return row.replaceFirst("\t(current|earlier)\t", "\t");
  }

  private Path restored() {
    return work.resolve("restored");
  }

  private String withKey(OldHome old, String action) throws Exception {
    Cli.Result result =
        Cli.of(restored(), work)
            .shell(
                "\"$MILLRACE\" backup %s %s --recovery-key-stdin <<< %s"
                    .formatted(action, TARGET, old.fact("recoveryKey")));
    assertThat(result.status()).as("%s: %s", action, result).isZero();
    return result.out();
  }
}
