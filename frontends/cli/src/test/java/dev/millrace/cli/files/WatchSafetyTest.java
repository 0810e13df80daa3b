package dev.millrace.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.Shell;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.catalog.CatalogCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A watcher stores complete files and runs, and destroys nothing.
final class WatchSafetyTest {
  @TempDir Path folder;
  private WatchFixture watch;

  @BeforeEach
  void begin() throws IOException {
    watch = new WatchFixture(folder);
  }

  private void reject(String name, ErrorCode code) {
    watch.shell.millrace.catalog.beforeCommand(command -> {
      if (command instanceof CatalogCommand.CommitVersion && command.toString().contains(name)) {
        throw new MillraceException(code, "rejected");
      }
    });
  }

  private void writeMany(String prefix, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      watch.write(prefix + i, prefix + i);
    }
  }

  private void confirm() {
    Shell.Outcome outcome = watch.shell.run("sync", "--confirm-missing", "dir", "mr://lab/in");
    assertThat(outcome.status()).as(outcome.err()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRewriteWithTheSameSizeAndTimeIsFoundByItsChangeTime(boolean restart) throws IOException {
    watch.write("a", "old");
    watch.steps(16);
    watch.clock.advanceMillis(7_200_000);
    watch.steps(1);
    watch.rewriteKeepingTime("a", "new");
    if (restart) {
      watch.restart();
    }
    watch.steps(3);
    assertThat(watch.stored("a")).isEqualTo("new");
  }

  @Test
  void withoutChangeTimesARewriteIsFoundByVerificationAndBeforeAMarker() throws IOException {
    watch =
        new WatchFixture(
            Jimfs.newFileSystem(
                    Configuration.windows().toBuilder().setAttributeViews("basic", "acl").build())
                .getPath("C:\\work"));
    watch.write("a", "old");
    watch.steps(3);
    watch.rewriteKeepingTime("a", "new");
    watch.steps(16);
    assertThat(watch.stored("a")).isEqualTo("new");

    watch.rewriteKeepingTime("a", "end");
    watch.write("CopyComplete.txt", "");
    watch.steps(5);
    assertThat(watch.stored("a")).isEqualTo("end");
    assertThat(watch.out()).endsWith("CopyComplete.txt, 0 B\n");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theJournalsOfAFinishedDatabaseAreDeletedBeforeTheMarker(boolean restart) throws IOException {
    for (String name : List.of("notes", "r.db", "r.db-wal", "r.db-shm", "r.tmp", "theirs.tmp")) {
      watch.write("run/" + name, name);
    }
    watch.steps(3);
    watch.shell.store("lab", "in/run/theirs.tmp", "a colleague's");
    watch.write("run/r.db", "all rows");
    watch.remove("run/r.db-wal", "run/r.db-shm", "run/r.tmp", "run/theirs.tmp");
    watch.write("run/done", "");
    if (restart) {
      watch.restart();
    }
    watch.steps(3);
    assertThat(watch.stored())
        .containsExactly("run/done", "run/notes", "run/r.db", "run/theirs.tmp");
    assertThat(watch.out()).endsWith("run/done, 0 B\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"r.db-wal", "r.db r.db-wal r.tmp"})
  void aCrashedRunKeepsItsJournalWhenSomeoneFreesTheDisk(String removed) throws IOException {
    List<String> names = List.of("other", "r.db", "r.db-wal", "r.tmp");
    for (String name : names) {
      watch.write(name, name);
    }
    watch.steps(3);
    watch.remove(removed.split(" ", -1));
    watch.steps(5);
    watch.restart();
    watch.steps(5);
    assertThat(watch.stored()).isEqualTo(names);
  }

  @Test
  void aTemporaryFileWhoseUploadFailedIsUploadedWhenItsDriveReturns() throws IOException {
    watch.write("a.part", "1");
    reject("a.part", ErrorCode.QUOTA_EXCEEDED);
    watch.steps(3);
    Files.move(watch.dir, folder.resolve("drive"));
    Files.createDirectory(watch.dir);
    watch.shell.millrace.catalog.beforeCommand(_ -> {});
    watch.steps(4);
    Files.delete(watch.dir);
    Files.move(folder.resolve("drive"), watch.dir);
    watch.steps(3);
    assertThat(watch.stored()).containsExactly("a.part");
  }

  @Test
  void aJournalThatTheTokenCannotDeleteIsReported() throws IOException {
    watch.write("r.db-wal", "rows");
    watch.write("r.db", "all rows");
    watch.steps(3);
    watch.shell.millrace.catalog.beforeCommand(_ -> {
      throw new MillraceException(ErrorCode.ACCESS_DENIED, "no delete permission");
    });
    watch.remove("r.db-wal");
    watch.steps(80);
    assertThat(watch.err()).containsOnlyOnce("can corrupt its database");
    assertThat(watch.problems()).singleElement().asString().contains("r.db-wal");
    watch.shell.millrace.catalog.beforeCommand(_ -> {});
    watch.steps(61);
    assertThat(watch.stored()).containsExactly("r.db");
    assertThat(watch.problems()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"QUOTA_EXCEEDED", "UNAVAILABLE"})
  void aFailingFileHoldsUpOnlyItsOwnMarker(ErrorCode code) throws IOException {
    watch.safeguards =
        new FolderWatch.Safeguards(KeyFilter.of(List.of("END*"), List.of()), Optional.empty());
    watch.restart();
    for (String name : List.of("1/deep/bad", "1/good", "1/END", "2/good", "2/END")) {
      watch.write(name, name);
    }
    reject("deep/bad", code);
    watch.steps(30);
    assertThat(watch.stored()).containsExactly("1/good", "2/END", "2/good");
    assertThat(watch.problems())
        .anyMatch(problem -> problem.contains("1/END: this marker is waiting for 1/deep/bad"));
    watch.shell.millrace.catalog.beforeCommand(_ -> {});
    watch.steps(61);
    assertThat(watch.out()).endsWith("1/END, 5 B\n");
    assertThat(watch.problems()).isEmpty();
  }

  @Test
  void anUnreadableEntryHoldsUpTheMarker() throws IOException {
    watch.write("run/deep/a", "1");
    Files.createSymbolicLink(watch.dir.resolve("run/deep/broken"), Path.of("nowhere"));
    watch.write("run/_SUCCESS", "");
    watch.steps(5);
    assertThat(watch.stored()).containsExactly("run/deep/a");
  }

  @Test
  void theNewestFileGoesLastEvenIfItIsNoKnownMarker() throws IOException {
    writeMany("run/lane/", 40);
    watch.write("run/A", "");
    watch.steps(3);
    assertThat(watch.out()).hasLineCount(41).endsWith("run/A, 0 B\n");
  }

  @Test
  void aFileThatNeverSettlesIsReported() throws IOException {
    for (int size = 1; size < 40; size++) {
      watch.write("log", "x".repeat(size));
      watch.steps(1);
    }
    assertThat(watch.err()).containsOnlyOnce("log: not uploaded yet");
    assertThat(watch.problems()).hasSize(1);
    watch.steps(3);
    assertThat(watch.stored("log")).hasSize(39);
    assertThat(watch.problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void appendsBackOffButEveryRewriteIsStored(boolean append) throws IOException {
    String content = "";
    for (int round = 1; round <= 100; round++) {
      content = append ? content + round : (round + ",").repeat(round);
      watch.write("data", content);
      watch.steps(4);
    }
    watch.steps(6);
    assertThat(watch.stored("data")).isEqualTo(content);
    assertThat(watch.shell.millrace.puts()).isBetween(append ? 5 : 100, append ? 10 : 100);
    assertThat(watch.err()).isEmpty();
  }

  @Test
  void aRestartLeavesErasedAndCorrectedFilesAloneUntilTheyChange() throws IOException {
    watch.write("erased\t100%", "1");
    watch.write("corrected", "2");
    watch.steps(3);
    var files = watch.shell.millrace.files();
    var lab = new BucketName("lab");
    files.destroy(files.stat(ObjectRef.current(lab, new ObjectKey("in/erased\t100%"))).ref());
    watch.shell.store("lab", "in/corrected", "3");
    Files.writeString(
        UploadHistory.location(folder.resolve("home"), watch.dir, ObjectName.parse("lab/in/")),
        "STORED\ttorn",
        StandardOpenOption.APPEND);
    watch.restart();
    watch.steps(130);
    assertThat(watch.stored()).containsExactly("corrected");
    assertThat(watch.stored("corrected")).isEqualTo("3");
    assertThat(watch.err()).containsOnlyOnce("was removed").containsOnlyOnce("was replaced");
    assertThat(watch.problems()).singleElement().asString().startsWith("2 files");

    watch.write("erased\t100%", "1");
    watch.rewriteKeepingTime("corrected", "4");
    watch.steps(3);
    assertThat(watch.stored()).hasSize(2);
    assertThat(watch.stored("corrected")).isEqualTo("4");
    assertThat(watch.problems()).isEmpty();
  }

  @Test
  void withDeleteTheAdviceAboutACorrectionKeepsIt() throws IOException {
    watch.delete = true;
    watch.write("a", "wrong");
    watch.steps(3);
    watch.shell.store("lab", "in/a", "right");
    watch.restart();
    watch.steps(4);
    assertThat(watch.err()).contains("'millrace get'").doesNotContain("delete the local file");

    assertThat(watch.shell.run("get", "lab/in/a", "-o", "dir/a").status()).isZero();
    watch.steps(4);
    assertThat(watch.stored("a")).isEqualTo("right");
    assertThat(watch.problems()).isEmpty();
  }

  @Test
  void theCheckFailsOnAnObsoleteJournalButNotOnThatOfACrashedRun() throws IOException {
    String[] check = {"sync", "--check", "dir", "mr://lab/in"};
    for (String name : List.of("r.db", "r.db-shm", "r.db-wal", "gone.db-wal")) {
      watch.write(name, name);
    }
    watch.shell.run("sync", "dir", "mr://lab/in");
    watch.remove("r.db-shm", "r.db-wal", "gone.db-wal");
    assertThat(watch.shell.run(check).status()).isZero();

    watch.write("r.db", "all rows");
    watch.shell.run("sync", "dir", "mr://lab/in");
    Shell.Outcome outcome = watch.shell.run(check);
    assertThat(outcome.status()).isOne();
    assertThat(outcome.err()).hasLineCount(1).contains("mr://lab/in/r.db-wal", "millrace rm");
    watch.shell.run("rm", "mr://lab/in/r.db-wal");
    assertThat(watch.shell.run(check).status()).isZero();
  }

  @Test
  void aCorrectionIsRecognizedWithoutAHistory() throws IOException {
    watch.write("a", "1");
    watch.shell.run("sync", "dir", "mr://lab/in");
    watch.shell.store("lab", "in/a", "2");
    watch.steps(3);
    assertThat(watch.stored("a")).isEqualTo("2");
    assertThat(watch.err()).contains("was replaced");
  }

  @Test
  void aNewBucketWithTheOldNameReceivesEverything() throws IOException {
    watch.write("a", "1");
    watch.steps(3);
    var files = watch.shell.millrace.files();
    var lab = new BucketName("lab");
    files.destroy(files.stat(ObjectRef.current(lab, new ObjectKey("in/a"))).ref());
    files.deleteBucket(lab);
    watch.shell.millrace.clock.advanceMillis(1000);
    watch.shell.run("mb", "lab");
    watch.write("b", "2");
    watch.steps(4);
    assertThat(watch.stored()).containsExactly("a", "b");
  }

  @Test
  void aMassDeletionWaitsForConfirmationAcrossRestartsButARenameDoesNot() throws IOException {
    watch.delete = true;
    watch.restart();
    writeMany("keep/", 30);
    writeMany("run/", 21);
    watch.steps(3);
    Files.move(watch.dir.resolve("run"), watch.dir.resolve("renamed"));
    watch.steps(4);
    assertThat(watch.stored()).hasSize(51).contains("renamed/0");

    Files.move(watch.dir.resolve("renamed"), folder.resolve("elsewhere"));
    watch.steps(4);
    watch.restart();
    watch.remove("keep/0");
    watch.steps(4);
    assertThat(watch.stored()).hasSize(50);
    assertThat(watch.problems())
        .singleElement()
        .asString()
        .contains("21 files", "--confirm-missing");
    confirm();
    watch.steps(1);
    assertThat(watch.stored()).hasSize(29);
    assertThat(watch.problems()).isEmpty();

    Files.move(folder.resolve("elsewhere"), watch.dir.resolve("renamed"));
    watch.steps(3);
    assertThat(watch.stored()).hasSize(50);
  }

  /// The drive is a link to `/dev/shm`, which is a file system of its own.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDriveInASubfolderIsMissedHoweverFewFilesItHad(boolean restart) throws IOException {
    Path drive = Files.createTempDirectory(Path.of("/dev/shm"), "watch");
    try {
      watch.delete = true;
      watch.restart();
      writeMany("local", 5);
      Files.createSymbolicLink(watch.dir.resolve("usb"), drive);
      watch.write("usb/a", "1");
      watch.steps(3);
      watch.remove("usb");
      Files.createDirectory(watch.dir.resolve("usb"));
      if (restart) {
        watch.restart();
      }
      watch.steps(6);
      assertThat(watch.stored()).contains("usb/a");
      assertThat(watch.problems()).singleElement().asString().contains("usb/a", "check the drive");

      watch.remove("usb");
      Files.createSymbolicLink(watch.dir.resolve("usb"), drive);
      watch.steps(3);
      assertThat(watch.problems()).isEmpty();
    } finally {
      Files.deleteIfExists(drive.resolve("a"));
      Files.delete(drive);
    }
  }

  @Test
  void deleteKeepsTheCounterpartsOfSkippedEntries() throws IOException {
    Stream.of("link", "link.txt", "link/a", "old")
        .forEach(path -> watch.shell.store("lab", "in/" + path, "1"));
    Files.createSymbolicLink(watch.dir.resolve("link"), Path.of("anywhere"));
    Shell.Outcome outcome =
        watch.shell.run("sync", "--delete", "--links", "skip", "dir", "mr://lab/in");
    assertThat(watch.stored()).containsExactly("link", "link/a");
    assertThat(outcome.err()).contains("its local counterpart was skipped");
  }

  @Test
  void theCheckPassesOnlyIfEveryLocalFileIsStoredWithTheSameContent() throws IOException {
    String[] check = {"sync", "--check", "dir", "mr://lab/in"};
    assertThat(watch.shell.run(check).status()).isOne();
    watch.write("a", "1");
    watch.shell.store("lab", "in/a", "1");
    watch.shell.store("lab", "in/extra", "1");
    assertThat(watch.shell.run(check).status()).isZero();

    watch.write("b", "2");
    watch.steps(3);
    watch.rewriteKeepingTime("b", "3");
    watch.write("c", "4");
    Shell.Outcome outcome = watch.shell.run(check);
    assertThat(outcome.status()).isOne();
    assertThat(outcome.out())
        .isEqualTo("different  b\nmissing    c\n1 of 3 files stored with the same content\n");
    assertThat(
            watch
                .shell
                .run("sync", "--check", "--json", "dir", "mr://lab/in")
                .json()
                .get("missing")
                .toString())
        .isEqualTo("[\"c\"]");
  }
}
