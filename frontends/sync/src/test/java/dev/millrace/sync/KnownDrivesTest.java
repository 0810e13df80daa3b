package dev.millrace.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.FolderTree;
import dev.millrace.local.Drives;
import dev.millrace.local.SymlinkMode;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.KeyFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests can't mount anything. The drive is a folder on `/dev/shm`, which is a file system of its
/// own. A swap is simulated by changing the id that was recorded for it, and an unmounted drive by
/// recording an ordinary folder as a mount point.
final class KnownDrivesTest {
  @TempDir Path home;
  private final List<String> notices = new ArrayList<>();
  private SyncFixture sync;
  private Path drive;
  private KnownDrives drives;

  @BeforeEach
  void begin() throws IOException {
    drive = Files.createTempDirectory(Path.of("/dev/shm"), "drive");
    sync = new SyncFixture(drive);
    drives = new KnownDrives(home, sync.dir, SyncFixture.TARGET, notices::add);
    // Files are stored after their last change, whatever today's date is.
    sync.clock.advanceMillis(4_000_000_000_000L - sync.clock.currentMillis());
  }

  @AfterEach
  void end() {
    FolderTree.remove(drive);
  }

  private Path idsFile() {
    return StateFiles.of(home, sync.dir, SyncFixture.TARGET, "-drives.txt");
  }

  /// Replaces the drive's files, and runs a sync. Returns the stored files that it must keep.
  private List<String> swapAndSync(String recordedId, String... paths) throws IOException {
    FolderTree.remove(sync.dir);
    sync.write(paths);
    StateFiles.writeList(idsFile(), List.of(recordedId + "\t"));
    return sync(paths);
  }

  private List<String> sync(String... paths) {
    drives = new KnownDrives(home, sync.dir, SyncFixture.TARGET, notices::add);
    drives.detectSwaps(() ->
        new FolderDiff(
            sync.source(SymlinkMode.FOLLOW, KeyFilter.ALL).walk(),
            sync.listing(),
            "in/",
            KeyFilter.ALL));
    for (String path : paths) {
      drives.recordFile(path);
      sync.store(path);
    }
    drives.save();
    return sync.stored().stream().filter(drives::isOnAbsentDrive).toList();
  }

  @Test
  void theFilesOfTheOtherDriveAreKeptUntilItReturns() throws IOException {
    assertThat(swapAndSync("", "a1", "a2")).isEmpty();
    assertThat(drives.problems()).isEmpty();
    assertThat(swapAndSync("another id", "b")).containsExactly("a1", "a2");
    assertThat(drives.problems())
        .singleElement()
        .asString()
        .contains("a1 seems to have been swapped", "--allow-missing-drive");
    assertThat(swapAndSync("", "b")).containsExactly("a1", "a2");
    assertThat(swapAndSync("", "a1", "a2")).containsExactly("b");
  }

  @Test
  void withoutAnIdADriveIsRecognizedByItsFiles() throws IOException {
    assertThat(swapAndSync("", "a1", "a2")).isEmpty();
    assertThat(swapAndSync("", "a1")).isEmpty();
    assertThat(swapAndSync("", "b")).containsExactly("a1", "a2");
  }

  @Test
  void aLaterCopyOfAStoredFileDoesNotIdentifyTheDrive() throws IOException {
    sync = new SyncFixture(drive);
    sync.clock.advanceMillis(1000 - sync.clock.currentMillis());
    assertThat(swapAndSync("", "a", "readme")).isEmpty();
    assertThat(swapAndSync("", "b", "readme")).containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"readme, PT1H, false", "readme, PT1S, true", "other size, PT0S, true"})
  void aFileWithAnotherSizeOrTimeDoesNotIdentifyTheDrive(
      String content, Duration shift, boolean swapped) throws IOException {
    sync.write("readme");
    Instant modified = Files.getLastModifiedTime(sync.dir.resolve("readme")).toInstant();
    sync.store(
        "readme",
        content,
        new FileAttributes(
            FileAttributes.Kind.FILE, Optional.of(modified.plus(shift)), Optional.empty(), false));
    sync.store("a");
    StateFiles.writeList(idsFile(), List.of("\t"));

    assertThat(sync().contains("a")).isEqualTo(swapped);
  }

  @Test
  void aSwappedDriveCanBeForgotten() throws IOException {
    sync.store("a");
    assertThat(swapAndSync("another id", "b")).containsExactly("a");

    drives.forgetAbsentDrives();
    drives.save();

    assertThat(drives.problems()).isEmpty();
    assertThat(sync("b")).isEmpty();
  }

  @Test
  void onlyTheSubfolderOfASwappedDriveIsKept(@TempDir Path local) throws IOException {
    Path usb = sync.dir;
    sync = new SyncFixture(local);
    Files.createSymbolicLink(sync.dir.resolve("usb"), usb);
    sync.write("kept", "usb/run/a");
    sync.store("deleted");
    assertThat(sync("kept", "usb/run/a")).isEmpty();
    assertThat(StateFiles.readList(home.resolve("watch/drives")))
        .contains(Path.of("/dev/shm").toRealPath().toString())
        .doesNotContain("/");

    Files.delete(sync.dir.resolve("usb"));
    sync.write("usb/b");

    assertThat(sync("kept", "usb/b")).containsExactly("usb/run/a");
  }

  @Test
  void theFilesBelowAnUnmountedDriveAreKeptUntilItIsForgotten() throws IOException {
    sync.write("kept", "usb/stray");
    sync.store("kept", "usb/deep/a", "usb/stray", "usb2/deleted");
    String mountPoint = sync.dir.toRealPath() + "/usb";
    StateFiles.writeList(home.resolve("watch/drives"), List.of(mountPoint));

    assertThat(sync("kept")).containsExactly("usb/deep/a", "usb/stray");
    assertThat(drives.problems())
        .singleElement()
        .asString()
        .startsWith(mountPoint + ": no drive is mounted here");

    drives.forgetAbsentDrives();
    drives.save();
    assertThat(drives.problems()).isEmpty();
    assertThat(sync("kept")).isEmpty();
  }

  @Test
  void aSwapIsNoticedAfterRelease07RecordedOnlyTheMountPoint() throws IOException {
    sync.store("a");
    sync.write("b");
    assertThat(sync()).isEmpty();
    StateFiles.writeList(
        home.resolve("watch/drives"), List.of(Path.of("/dev/shm").toRealPath().toString()));

    assertThat(sync("b")).containsExactly("a");
  }

  @Test
  void aHomeThatCannotBeWrittenIsReportedOnce() throws IOException {
    Files.createFile(home.resolve("watch"));
    sync.write("a");

    assertThat(sync("a")).isEmpty();
    assertThat(notices).hasSize(1);
    drives.save();

    assertThat(notices).singleElement().asString().contains("make the home writable");
  }

  @Test
  void aSubfolderThatRelease07RecordedAsAMountPointIsCheckedForASwap() throws IOException {
    sync.write("kept", "usb/b");
    sync.store("deleted", "kept", "usb/a");
    StateFiles.writeList(home.resolve("watch/drives"), List.of(sync.dir.toRealPath() + "/usb"));
    assertThat(sync()).containsExactly("usb/a");

    // The other drive now counts as mounted.
    Files.delete(home.resolve("watch/drives"));

    assertThat(sync()).containsExactly("usb/a");
  }

  @Test
  void anotherIdOutweighsAFamiliarFile() throws IOException {
    sync.write("familiar");
    sync.store("a", "familiar");
    StateFiles.writeList(idsFile(), List.of("another id\t"));
    boolean hasId = !new Drives().driveOf(drive).id().isEmpty();

    assertThat(sync().contains("a")).isEqualTo(hasId);
  }

  @Test
  void theSameIdDoesNotRuleOutASwap() throws IOException {
    String id = new Drives().driveOf(drive).id();
    swapAndSync(id, "a1", "a2");
    swapAndSync(id, "a1");
    assertThat(isProtected("a2")).isFalse();

    swapAndSync(id, "b");
    assertThat(isProtected("a1")).isTrue();
    sync("b");
    assertThat(isProtected("a1")).as("after the second card's files were stored").isTrue();

    swapAndSync(id, "a1", "a2");
    assertThat(isProtected("b")).isTrue();
    assertThat(isProtected("a1")).isFalse();
  }

  private boolean isProtected(String path) {
    return drives.isInDoubt(path) || drives.protects(path);
  }
}
