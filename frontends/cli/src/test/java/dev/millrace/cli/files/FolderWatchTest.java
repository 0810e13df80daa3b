package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.Shell;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.show.StandardOutput;
import dev.millrace.local.SymlinkMode;
import dev.millrace.model.KeyFilter;
import dev.millrace.testkit.SettableClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FolderWatchTest {
  @TempDir Path folder;
  private final SettableClock clock = new SettableClock(0);
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private Shell shell;
  private FolderWatch watch;

  @BeforeEach
  void begin() throws IOException {
    shell = new Shell(folder);
    shell.run("mb", "lab");
    shell.write("dir/a", "1");
    watch = start(false);
  }

  private FolderWatch start(boolean delete) {
    var context =
        new Terminal.ProcessContext(
            Map.of("HOME", folder.toString()), folder, () -> ZoneOffset.UTC, false, () -> false);
    var terminal = new Terminal(InputStream.nullInputStream(), out, err, context, _ -> () -> {});
    return new FolderWatch(
        new Session(
            terminal, shell, new StandardOutput(out), new Syntax("sync", "").parse(List.of())),
        new FolderWatch.Options(
            folder.resolve("dir"),
            SymlinkMode.FOLLOW,
            ObjectName.parse("lab/in/"),
            new FolderUpload.Settings(KeyFilter.ALL, true, false),
            delete,
            Duration.ofSeconds(10),
            FolderWatch.Safeguards.DEFAULT),
        clock);
  }

  /// Without failures, the steps are five seconds apart.
  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      clock.advanceMillis(watch.step().toMillis());
    }
  }

  private void outage() {
    shell.millrace.catalog.beforeCommand(_ -> {
      throw new MillraceException(ErrorCode.UNAVAILABLE, "the server is down");
    });
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 4_000_000_000_000L})
  void aGrowingFileIsUploadedOnceWhateverItsTimestamp(long modifiedMillis) throws IOException {
    for (int size = 1; size <= 4; size++) {
      Files.setLastModifiedTime(
          shell.write("dir/run/b", "x".repeat(size)), FileTime.fromMillis(modifiedMillis));
      steps(2);
    }
    assertThat(shell.keys("lab")).containsExactly("in/a");
    steps(1);
    assertThat(shell.stored("lab", "in/run/b")).isEqualTo("xxxx");
    watch = start(false);
    steps(4);
    assertThat(out.toString(UTF_8)).hasLineCount(2).endsWith("stored lab/in/run/b, 4 B\n");
  }

  @Test
  void anOutageIsReportedOnceAndAnIdleWatcherMakesNoRequests() {
    outage();
    steps(10);
    assertThat(err.toString(UTF_8)).containsOnlyOnce("the server is down");
    shell.millrace.catalog.beforeCommand(_ -> {});
    steps(1);
    assertThat(shell.keys("lab")).containsExactly("in/a");
    AtomicInteger queries = new AtomicInteger();
    shell.millrace.catalog.beforeQuery(_ -> queries.incrementAndGet());
    steps(5);
    assertThat(queries).hasValue(0);
  }

  @Test
  void aRejectedFileIsRetriedAndDoesNotHoldUpOthers() throws IOException {
    shell.write("dir/b", "2");
    AtomicBoolean first = new AtomicBoolean(true);
    shell.millrace.catalog.beforeCommand(_ -> {
      if (first.getAndSet(false)) {
        throw new MillraceException(ErrorCode.QUOTA_EXCEEDED, "over quota");
      }
    });
    steps(4);
    assertThat(shell.keys("lab")).hasSize(1);
    assertThat(err.toString(UTF_8)).contains("over quota");
    steps(1);
    assertThat(shell.keys("lab")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dir", "dir/a"})
  void aNewFileDoesNotDeleteThoseThatAllDisappeared(String lost) throws IOException {
    watch = start(true);
    steps(3);
    Files.move(folder.resolve(lost), folder.resolve("unmounted"));
    steps(1);
    shell.write("dir/b", "2");
    steps(6);
    assertThat(shell.keys("lab")).containsExactly("in/a", "in/b");
  }

  @Test
  void deleteWaitsForTheNewNameAndIgnoresADisconnectedDrive() throws IOException {
    watch = start(true);
    steps(3);
    Files.move(folder.resolve("dir/a"), folder.resolve("dir/b"));
    steps(2);
    assertThat(shell.keys("lab")).containsExactly("in/a");
    steps(1);
    assertThat(shell.keys("lab")).containsExactly("in/b");

    Files.move(folder.resolve("dir"), folder.resolve("unmounted"));
    steps(5);
    Files.createDirectory(folder.resolve("dir"));
    steps(5);
    assertThat(shell.keys("lab")).containsExactly("in/b");

    shell.write("dir/c", "3");
    steps(5);
    assertThat(shell.keys("lab")).containsExactly("in/b", "in/c");
    assertThat(err.toString(UTF_8)).containsOnlyOnce("check the drive");

    Files.move(folder.resolve("unmounted/b"), folder.resolve("dir/b"));
    steps(3);
    Files.delete(folder.resolve("dir/b"));
    Files.createSymbolicLink(folder.resolve("dir/broken"), Path.of("nowhere"));
    steps(5);
    assertThat(shell.keys("lab")).containsExactly("in/b", "in/c");
    Files.delete(folder.resolve("dir/broken"));
    steps(1);
    assertThat(shell.keys("lab")).containsExactly("in/c");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void everyFileArrivesAndNoneIsDeletedAcrossOutagesAndRestarts(long seed) throws IOException {
    Random random = new Random(seed);
    List<String> names = List.of("a", "d.csv", "d/e/f", "d/e/g", "d/h", "de/i", "z");
    Map<String, String> local = new HashMap<>(Map.of("a", "1"));
    for (int round = 2; round < 80; round++) {
      String name = names.get(random.nextInt(names.size()));
      switch (random.nextInt(8)) {
        case 0 -> outage();
        case 1, 2 -> shell.millrace.catalog.beforeCommand(_ -> {});
        case 3 -> watch = start(false);
        case 4 -> {
          local.remove(name);
          Files.deleteIfExists(folder.resolve("dir/" + name));
        }
        default -> {
          local.put(name, "x".repeat(round));
          shell.write("dir/" + name, "x".repeat(round));
        }
      }
      List<String> before = shell.keys("lab");
      steps(random.nextInt(3));
      assertThat(before).isSubsetOf(shell.keys("lab"));
    }
    shell.millrace.catalog.beforeCommand(_ -> {});
    steps(3);
    local.forEach((name, text) -> assertThat(shell.stored("lab", "in/" + name)).isEqualTo(text));
    assertThat(out.toString(UTF_8).lines().map(line -> line.substring(line.indexOf("stored"))))
        .doesNotHaveDuplicates();
  }

  @Test
  void theCommandPrintsJsonLinesUntilItIsInterrupted() {
    var interrupting =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            if (size() > 0) {
              shell.interrupt();
            }
          }
        };
    Shell.Outcome outcome =
        shell.run(interrupting, "sync", "--watch", "--settle", "1s", "--json", "dir", "mr://lab");
    assertThat(outcome.out()).hasLineCount(1).startsWith("{\"action\":\"stored\"");
    assertThat(shell.watchesInterrupts()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "--watch mr://lab dir, only uploads",
    "--watch -n dir mr://lab, leave out --watch",
    "--settle 5s dir mr://lab, add --watch",
    "--watch --settle 0s dir mr://lab, out of range",
    "--marker x dir mr://lab, add --watch",
    "--watch --marker a/b dir mr://lab, file names",
    "--watch --max-delete 5 dir mr://lab, only with --delete",
    "--watch --delete --max-delete=-1 dir mr://lab, negative",
    "--check --delete dir mr://lab, changes nothing",
    "--check mr://lab dir, local folder first",
    "--confirm-missing dir mr://lab, no watcher",
    "--watch typo mr://lab, typo",
    "--watch dir mr://typo, typo",
    "--watch dir/a mr://lab, put"
  })
  void wrongArgumentsFailAtTheStart(String arguments, String message) {
    Shell.Outcome outcome = shell.run(("sync " + arguments).split(" ", -1));
    assertThat(outcome.status()).isNotZero();
    assertThat(outcome.err()).contains(message);
  }
}
