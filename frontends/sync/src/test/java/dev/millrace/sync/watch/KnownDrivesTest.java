package dev.millrace.sync.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.FolderTree;
import dev.millrace.local.SymlinkMode;
import dev.millrace.model.KeyFilter;
import dev.millrace.sync.FolderDiff;
import dev.millrace.sync.KnownDrives;
import dev.millrace.sync.SourceFolder;
import dev.millrace.sync.StateFiles;
import dev.millrace.sync.StoredListing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests can't mount anything. The folder is on `/dev/shm`, which is a file system of its own, and
/// a swap is simulated by changing the id that was recorded for it.
final class KnownDrivesTest {
  @TempDir Path home;
  private MemoryStore store = new MemoryStore(/* versioned= */ true);
  private Path drive;

  @BeforeEach
  void begin() throws IOException {
    drive = Files.createTempDirectory(Path.of("/dev/shm"), "drive");
  }

  @AfterEach
  void end() {
    FolderTree.remove(drive);
  }

  /// Replaces the drive's files, and runs a sync. Returns the stored files that it must keep.
  private List<String> sync(String recordedId, String... paths) throws IOException {
    FolderTree.remove(drive);
    Files.createDirectory(drive);
    for (String path : paths) {
      Files.writeString(drive.resolve(path), path);
    }
    StateFiles.writeList(
        StateFiles.of(home, drive, WatchFixture.TARGET, "-drives.txt"), List.of(recordedId + "\t"));
    var source = new SourceFolder(drive, home, SymlinkMode.FOLLOW, KeyFilter.ALL);
    var drives = new KnownDrives(home, drive, WatchFixture.TARGET, _ -> {});
    drives.detectSwaps(() ->
        new FolderDiff(
            source.walk(),
            StoredListing.all(store.files(), MemoryStore.LAB, "in/"),
            "in/",
            KeyFilter.ALL));
    for (String path : paths) {
      drives.recordFile(path);
      store.put(path, path);
    }
    drives.save();
    return store.paths().stream().filter(drives::isOnAbsentDrive).toList();
  }

  @Test
  void theFilesOfTheOtherDriveAreKeptUntilItReturns() throws IOException {
    assertThat(sync("", "a1", "a2")).isEmpty();
    assertThat(sync("another id", "b")).containsExactly("a1", "a2");
    assertThat(sync("", "b")).containsExactly("a1", "a2");
    assertThat(sync("", "a1", "a2")).containsExactly("b");
  }

  @Test
  void withoutAnIdADriveIsRecognizedByItsFiles() throws IOException {
    assertThat(sync("", "a1", "a2")).isEmpty();
    assertThat(sync("", "a1")).isEmpty();
    assertThat(sync("", "b")).containsExactly("a1", "a2");
  }

  @Test
  void aLaterCopyOfAStoredFileDoesNotIdentifyTheDrive() throws IOException {
    store = new MemoryStore(/* versioned= */ true, /* startMillis= */ 1000);
    assertThat(sync("", "a", "readme")).isEmpty();
    assertThat(sync("", "b", "readme")).containsExactly("a");
  }
}
