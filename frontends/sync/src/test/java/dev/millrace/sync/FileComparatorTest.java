package dev.millrace.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.local.LocalFile;
import dev.millrace.model.Listed;
import dev.millrace.sync.FileComparator.Target;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileComparatorTest {
  @TempDir Path folder;
  private SyncFixture sync;
  private Path file;
  private Listed stored;

  @BeforeEach
  void begin() throws IOException {
    sync = new SyncFixture(folder);
    sync.clock.advanceMillis(1000 - sync.clock.currentMillis());
    sync.write("a");
    file = sync.dir.resolve("a");
    sync.store("a", "a", LocalFile.at(file).attributes());
    stored = sync.listed("a");
  }

  private VerifiedFiles verified() {
    return new VerifiedFiles(folder.resolve("home"), sync.dir, SyncFixture.TARGET);
  }

  /// Compares as one run of `sync` does, `laterMillis` after the file's last change.
  private Target run(long laterMillis) {
    VerifiedFiles verified = verified();
    LocalFile local = LocalFile.at(file);
    var clock = new SettableClock(local.readChangeNanos() / 1_000_000 + laterMillis);
    Target target =
        new FileComparator(sync.files(), Optional.of(verified), false, sync.stop, clock)
            .ofUpload(local, SyncFixture.TARGET.bucket(), stored);
    verified.save(true);
    return target;
  }

  private boolean isRemembered() {
    LocalFile local = LocalFile.at(file);
    return verified().contains(VerifiedFiles.entry(local, local.readStamp(), stored.etag()));
  }

  @Test
  void aFileIsRememberedOnlyOnceItsTimeCanRevealAnotherChange() {
    assertThat(run(1000)).isEqualTo(Target.SAME_CONTENT);
    assertThat(isRemembered()).isFalse();
    assertThat(run(3000)).isEqualTo(Target.SAME_CONTENT);
    assertThat(isRemembered()).isTrue();
  }

  @Test
  void aRememberedFileIsNotRead() {
    run(3000);
    sync.stop.request();
    assertThat(run(3000)).isEqualTo(Target.SAME_CONTENT);
  }

  @Test
  void aChangeThatKeepsTheSizeAndTheTimeIsNoticed() throws IOException {
    run(3000);
    FileTime time = Files.getLastModifiedTime(file);
    long changed = LocalFile.at(file).readChangeNanos();
    do {
      Files.setLastModifiedTime(Files.writeString(file, "b"), time);
    } while (LocalFile.at(file).readChangeNanos() == changed);

    assertThat(run(3000)).isEqualTo(Target.TO_REPLACE);
  }

  @Test
  void anotherInodeOrEtagIsAnotherEntry() {
    LocalFile local = LocalFile.at(file);
    assertThat(local.readStamp().inode()).isNotZero();
    assertThat(VerifiedFiles.entry(local, new LocalFile.Stamp(1, 1), "x"))
        .isNotEqualTo(VerifiedFiles.entry(local, new LocalFile.Stamp(1, 2), "x"))
        .isNotEqualTo(VerifiedFiles.entry(local, new LocalFile.Stamp(1, 1), "y"));
  }
}
