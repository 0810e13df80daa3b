package dev.millrace.worker.scratch;

import static dev.millrace.worker.scratch.MountedSteps.REF_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.SettableClock;
import dev.millrace.worker.scratch.MountedSteps.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Steps that share a stored file's pages in the kernel's cache.
@Timeout(120)
@Tag("slow")
@Tag("needs:sandbox")
@Tag("needs:fuse")
@Tag("needs:python3")
@SuppressWarnings("NullAway.Init") // JUnit calls open first
class SharedFilesTest {
  private static final String READ = "hashlib.md5(cat('ref')).hexdigest()";
  private static final String HOLD = "held = open('ref', O_RDONLY); len(whole(held))";
  private static final String STAT =
      "s = stat('ref'); s.st_size, s.st_mtime, s.st_mode, s.st_nlink";
  private static final String ALL = "" + REF_BYTES;

  private final SettableClock clock = new SettableClock(Clock.system().currentMillis());
  private MountedSteps steps;

  boolean cacheWrites() {
    return false;
  }

  @BeforeEach
  void open(@TempDir Path folder) {
    steps = new MountedSteps(folder, clock, cacheWrites());
  }

  @AfterEach
  void close() {
    steps.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void concurrentAndLaterStepsOfOneAccountFetchAFileOnce(boolean writable) throws IOException {
    Step first = steps.start("anna", writable);
    Step second = steps.start("anna", writable);
    String digest = first.eval(READ);

    assertThat(second.eval("cached('ref')")).isEqualTo(ALL);
    assertThat(second.eval(READ)).isEqualTo(digest);
    first.end();
    second.end();
    assertThat(steps.start("anna", writable).eval(READ)).isEqualTo(digest);
    assertThat(steps.fetchedBytes).hasValue(REF_BYTES);
  }

  @Test
  void accountsShareNoInodeLockOrPage() throws IOException {
    Step anna = steps.start("anna");
    Step ben = steps.start("ben");
    String lock = "fcntl.flock(open('ref', O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)";
    anna.eval(READ);

    assertThat(ben.eval("cached('ref')")).isEqualTo("0");
    assertThat(ben.eval("stat('ref').st_ino")).isNotEqualTo(anna.eval("stat('ref').st_ino"));
    assertThat(List.of(anna.eval(lock), ben.eval(lock))).containsOnly("None");
    assertThat(steps.start("anna").eval(lock)).isEqualTo("EAGAIN");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheStepsThatOpenAFileHaveOpenedIt(boolean writable) throws IOException {
    Step reads = steps.start("anna", writable);
    Step lists = steps.start("anna", writable);
    Step reopens = steps.start("anna", writable);
    lists.eval("sh('ls -l && test -r ref && stat -f ref')");
    reopens.eval("path = open('ref', O_PATH); 0");

    reads.eval(READ);
    assertThat(reopens.opened).isEmpty();
    assertThat(reopens.eval("len(cat('/proc/self/fd/%d' % path))")).isEqualTo(ALL);

    assertThat(steps.fetchedBytes).hasValue(REF_BYTES);
    assertThat(lists.opened).isEmpty();
    assertThat(List.of(reads.opened, reopens.opened)).allMatch(it -> it.contains("ref"));
  }

  @Test
  void aFailedReadFailsExactlyTheStepsThatSawIt() throws IOException {
    List<Step> unlucky = List.of(steps.start("anna"), steps.start("anna"));
    Step lucky = steps.start("anna");
    lucky.eval("held = open('ref', O_RDONLY); 0");

    for (Step step : unlucky) {
      step.beforeFetch =
          () -> {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the store is down");
          };
      assertThat(step.eval(READ)).isEqualTo("EIO");
      assertThat(step.tree.failure()).isPresent();
    }

    assertThat(lucky.eval("whole(held) == cat('twin')")).isEqualTo("True");
    assertThat(lucky.tree.failure()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put('ref', b'x', O_APPEND)",
        "put('ref', b'x', 0)",
        "put('ref', b'x')",
        "truncate('ref', 5)",
        "chmod('ref', 0o600)",
        "utime('ref', (5, 5))",
        "link('ref', 'other'); put('other', b'x', O_APPEND)",
        "m = mmap.mmap(open('ref', O_RDWR), 0); m[0:4] = b'four'; m.close()",
        "rename('twin', 'ref'); put('ref', b'x')",
        "rename('ref', 'other'); put('other', b'x'); put('ref', b'y')",
        "unlink('ref'); put('ref', b'x')"
      })
  void aChangeStaysInItsStepWhetherOrNotAnotherHasTheFileOpen(String change) throws IOException {
    Step other = steps.start("anna");
    List<String> before = List.of(other.eval(READ), other.eval(STAT));

    for (boolean otherHasItOpen : List.of(false, true)) {
      Step reader = otherHasItOpen ? steps.start("anna") : other;
      reader.eval(otherHasItOpen ? HOLD : "0");
      Step changer = steps.start("anna");
      String inode = changer.eval("cat('ref'); stat('ref').st_ino");

      assertThat(changer.eval(change)).isEqualTo("None");

      assertThat(List.of(changer.eval(READ), changer.eval(STAT))).isNotEqualTo(before);
      if (!change.contains("rename") && !change.contains("unlink")) {
        assertThat(changer.eval("stat('ref').st_ino")).isEqualTo(inode);
      }
      if (otherHasItOpen) {
        assertThat(reader.eval("fstat(held).st_nlink, whole(held) == cat('twin')"))
            .isEqualTo("(1, True)");
      }
      for (Step unchanged : List.of(reader, steps.start("anna"))) {
        assertThat(unchanged.eval(STAT)).isEqualTo(before.getLast());
        assertThat(unchanged.eval(READ)).isEqualTo(before.getFirst());
      }
      assertThat(changer.tree.failure()).isEmpty();
    }
  }

  @Test
  void aDescriptorSeesItsStepsLaterChangesAndLocks() throws IOException {
    Step earlier = steps.start("anna");
    String digest = earlier.eval(READ);
    earlier.end();
    Step step = steps.start("anna");
    step.eval(HOLD);

    step.eval("fcntl.flock(held, fcntl.LOCK_SH); fchmod(held, 0o600); put('ref', b'new', 0)");

    assertThat(step.eval("pread(held, 3, 0), oct(stat('ref').st_mode)"))
        .isEqualTo("(b'new', '0o100600')");
    assertThat(step.eval("fcntl.flock(open('ref', O_RDWR), fcntl.LOCK_EX | fcntl.LOCK_NB)"))
        .isEqualTo("EAGAIN");
    assertThat(steps.start("anna").eval(READ)).isEqualTo(digest);
  }

  /// An `O_PATH` descriptor stands in for a `stat` that has found the name, but not yet returned.
  @Test
  void aStepThatHasOnlyFoundAFileNeverSeesAnothersSize() throws IOException {
    Step other = steps.start("anna");
    other.eval("found = open('ref', O_PATH); 0");

    steps.start("anna").eval("put('ref', b'x')");

    assertThat(other.eval("fstat(found).st_size")).isEqualTo(ALL);
  }

  @Test
  void aChangeThatADescriptorWouldMissFailsTheAttempt() throws IOException {
    Step other = steps.start("anna");
    other.eval(HOLD);
    Step step = steps.start("anna");
    step.eval(HOLD);

    assertThat(step.eval("fd = open('ref', O_RDWR); whole(fd) == whole(held)")).isEqualTo("True");
    assertThat(step.tree.failure()).isEmpty();
    assertThat(step.eval("pwrite(fd, b'new', 0); close(held); fsync(fd)")).isEqualTo("ETXTBSY");

    assertThat(step.tree.failure().orElseThrow())
        .hasMessageContaining("'/w/ref': the step changed");
    assertThat(other.eval("whole(held) == cat('twin')")).isEqualTo("True");
  }

  @Test
  void openingADeletedFileLeavesNoZerosInSharedPages() throws IOException {
    Step other = steps.start("anna");
    other.eval("held = open('ref', O_RDONLY); 0");
    Step step = steps.start("anna");

    assertThat(step.eval("fd = open('ref', O_PATH); unlink('ref'); cat('/proc/self/fd/%d' % fd)"))
        .isEqualTo("ENOENT");

    assertThat(other.eval("whole(held) == cat('twin')")).isEqualTo("True");
  }

  @Test
  void aChangeThroughAMappingThatDoesNotFitIsALostWrite() throws Exception {
    Step step = steps.start("anna", true, REF_BYTES / 2, Upload.Source.NONE);

    step.eval("m = mmap.mmap(open('ref', O_RDWR), 0); m[0:3] = b'new'; 0");
    step.python.kill();

    Await.until("the flush", () -> step.tree.writes().awaitFlushed(Duration.ZERO), done -> done);
    assertThat(step.tree.writes().anyLost()).isTrue();
  }

  @Test
  void twoBindsOfOneVersionAreSeparateFilesWithTheirListedInodeNumbers() throws IOException {
    Step step = steps.start("anna");

    assertThat(step.eval("path.samefile('ref', 'twin')")).isEqualTo("False");
    assertThat(step.eval("all(e.inode() == stat(e.name).st_ino for e in scandir())"))
        .isEqualTo("True");
  }

  @Test
  void aReadOnlyFileRefusesChangesAndStaysShared() throws IOException {
    Step step = steps.start("anna", /* writable= */ false);
    step.eval(READ);

    for (String change : List.of("put('ref', b'x')", "chmod('ref', 0)", "truncate('ref', 1)")) {
      assertThat(step.eval(change)).isEqualTo("EROFS");
    }

    assertThat(steps.start("anna", /* writable= */ false).eval("cached('ref')")).isEqualTo(ALL);
  }

  @Test
  void sharedPagesStayUntilTheyAreIdleOrErased() throws Exception {
    Step step = steps.start("anna");
    step.eval(READ);
    clock.advanceMillis(Duration.ofMinutes(4).toMillis());
    steps.scratch.dropUnneededPages(_ -> true);
    assertThat(step.eval("cached('ref')")).isEqualTo(ALL);

    awaitDropped(step, () -> steps.scratch.dropUnneededPages(_ -> false));

    assertThat(step.eval("len(cat('ref')), cached('ref')")).isEqualTo("(" + ALL + ", " + ALL + ")");
    awaitDropped(
        step,
        () -> {
          clock.advanceMillis(Duration.ofMinutes(5).toMillis());
          steps.scratch.dropUnneededPages(_ -> true);
        });
  }

  private static void awaitDropped(Step step, Runnable sweep) throws Exception {
    Await.until(
        "no cached pages",
        () -> {
          sweep.run();
          return step.eval("cached('ref')");
        },
        "0"::equals);
  }

  /// No file can be opened once its tree is gone, but the kernel reads a link's target from the
  /// page cache without asking.
  @Test
  void aStepsOwnPagesAreDroppedWhenItEnds() throws IOException {
    Step step = steps.start("anna");
    step.eval("put('new', b'x'); cat('twin'); symlink('secret', 'link'); readlink('link')");
    assertThat(step.tree.cachedInodes().stream().map(step.tree::describe))
        .containsExactlyInAnyOrder("/w/new", "/w/twin", "/w/link");

    step.folder.remove().run();

    assertThat(step.eval("readlink('link')")).isEqualTo("ESTALE");
  }
}
