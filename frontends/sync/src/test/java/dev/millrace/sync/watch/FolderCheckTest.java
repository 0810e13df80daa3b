package dev.millrace.sync.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sync.FolderCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FolderCheckTest {
  @TempDir Path folder;
  private WatchFixture watch;

  @BeforeEach
  void begin() throws IOException {
    watch = new WatchFixture(folder);
  }

  @Test
  void changesDuringTheCheckFailIt() throws IOException {
    watch.writeAll("a", "b", "c", "d");
    watch.store.put("a", "a");
    watch.store.put("b", "b");
    watch.store.put("c", "c");
    watch.store.put("d", "d");
    assertThat(watch.check().passed()).isTrue();

    // The check downloads the last file because it differs. By then it has read all the others.
    watch.write("d", "e");
    var queries = new AtomicInteger();
    watch.store.beforeQuery =
        () -> {
          if (StackWalker.getInstance()
                  .walk(frames -> frames.anyMatch(it -> it.getMethodName().equals("downloadedMd5")))
              && queries.incrementAndGet() == 1) {
            changeBothSides();
          }
        };
    FolderCheck.Result result = watch.check();
    assertThat(result.changed()).containsExactly("0", "a", "b");
    assertThat(result.missing()).containsExactly("0", "b");
    assertThat(result.different()).containsExactly("a", "d");
    assertThat(result.matching()).isOne();
  }

  private void changeBothSides() {
    try {
      watch.write("0", "new");
      watch.write("a", "a and more");
      watch.store.delete("b");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void emptyFoldersAndIndexFilesAreReportedButHarmless() throws IOException {
    watch.writeAll("r.db", "r.db-shm", "freed/a");
    watch.steps(3);
    watch.remove("r.db-shm", "freed/a");
    Files.createDirectories(watch.dir.resolve("run/empty"));
    FolderCheck.Result result = watch.check();
    assertThat(result.emptyFolders()).containsExactly("run/empty/");
    assertThat(result.obsolete()).containsExactly("r.db-shm");
    assertThat(result.passed()).isTrue();
  }

  @Test
  void aJournalThatTheDatabaseLacksFailsTheCheckUnlessItIsANewerLog() throws IOException {
    watch.writeAll(
        "old.db-wal",
        "old.db",
        "crashed.db",
        "crashed.db-wal",
        "r.db",
        "r.db-journal",
        "gone.db-wal");
    watch.steps(3);
    watch.remove("old.db-wal", "crashed.db-wal", "r.db-journal", "gone.db-wal");
    assertThat(watch.check().obsolete()).containsExactly("old.db-wal", "r.db-journal");
    assertThat(watch.check().passed()).isFalse();
  }
}
