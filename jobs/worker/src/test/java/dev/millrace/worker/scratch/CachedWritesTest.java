package dev.millrace.worker.scratch;

import static dev.millrace.base.ByteUnits.GIB;
import static dev.millrace.base.ByteUnits.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.mount.Entry;
import dev.millrace.program.StoredFile;
import dev.millrace.worker.scratch.MountedSteps.Python;
import dev.millrace.worker.scratch.MountedSteps.Step;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes that the kernel caches, and flushes later. Most cases are bugs that other FUSE file
/// systems have had with the write-back cache.
@Timeout(120)
@Tag("slow")
@Tag("needs:sandbox")
@Tag("needs:fuse")
@Tag("needs:python3")
@SuppressWarnings("NullAway.Init") // JUnit calls open first
final class CachedWritesTest {
  private static final String NEW = "fd = open('f', O_RDWR | O_CREAT); ";
  private static final String EVICT = "fsync(fd); posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); ";

  @TempDir private Path folder;
  private MountedSteps steps;

  @BeforeEach
  void open() {
    steps = new MountedSteps(folder, Clock.system(), /* cacheWrites= */ true);
  }

  @AfterEach
  void close() {
    steps.close();
  }

  private static void kill(Step step) throws InterruptedException {
    step.python.kill();
    while (!step.tree.writes().awaitFlushed(Duration.ofSeconds(1))) {
      assertThat(step.tree.failure()).isEmpty();
    }
  }

  /// Each script leaves the file `f`, often still open or mapped.
  static Stream<String> scripts() {
    return Stream.of(
        // The kernel reads through a write-only descriptor (libfuse 191, JuiceFS 5315).
        "rename('ref', 'f'); fd = open('f', O_WRONLY); pwrite(fd, b'x', 5000)",
        "put('f', b'foo'); fd = open('f', O_WRONLY | O_APPEND); " + EVICT + "write(fd, b'bar')",
        // Appends from several processes (sshfs 72).
        "sh('for p in 1 2 3 4\\ndo seq 3000 | while read n\\ndo echo $p $n\\ndone >> log &\\ndone\\n"
            + "wait\\nsort log > f'), len(cat('f'))",
        // A truncation through another descriptor must not be replayed late (drive9 877).
        NEW + "write(fd, b'old' * 5000); put('f', b'new'); pwrite(fd, b'!', 9000)",
        NEW + "write(fd, b'x' * 9000); ftruncate(fd, 100); ftruncate(fd, 8000); whole(fd)[95:105]",
        // The size includes cached writes (JuiceFS 3761).
        NEW + "pwrite(fd, b'end', 300000); link('f', 'g'); chmod('g', 0o600); stat('f').st_size",
        NEW + "pwrite(fd, b'x', 200000); pread(fd, 9, 100000), lseek(fd, 0, SEEK_END)",
        NEW + "write(fd, b'x' * 9000); posix_fallocate(fd, 0, 5000); fstat(fd).st_size",
        // The kernel flushes while the last page is still being filled, and repeats it later.
        NEW + "sum(write(fd, b'%1001d' % i) for i in range(40000))",
        // A header that is written last (mountpoint-s3-csi-driver 278).
        NEW + "write(fd, bytes(12000000)); fsync(fd); pwrite(fd, b'header', 0)",
        // Mappings and descriptors see each other's changes (libfuse 316, Curvine 853).
        NEW
            + "ftruncate(fd, 9000); m = mmap.mmap(fd, 0); m[4090:4100] = b'0123456789'; "
            + "pwrite(fd, b'ab', 4092); close(fd); m[4090:4100]",
        "rename('ref', 'f'); m = mmap.mmap(open('f', O_RDWR), 0); m[70000:70003] = b'new'; 0",
        NEW
            + "write(fd, b'a' * 8192); d = open('f', O_RDWR | O_DIRECT); "
            + "pwrite(d, mmap.mmap(-1, 4096), 4096); whole(fd)[4094:4098]",
        "fd = open('g', O_RDWR | O_CREAT); write(fd, b'one'); rename('g', 'f'); write(fd, b'two')",
        NEW + "write(fd, b'kept'); unlink('f'); put('f', b'other'); " + EVICT + "whole(fd)");
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void aKilledProgramLeavesWhatItWouldOnADisk(String script) throws Exception {
    Path real = Files.createDirectory(folder.resolve("real"));
    Files.write(real.resolve("ref"), steps.ref);
    var local = new Python(real);
    String expected = local.eval(script);
    local.kill();
    Step step = steps.start("anna", true, GIB, _ -> Optional.of(new MemoryUpload()));

    assertThat(step.eval(script)).isEqualTo(expected);
    kill(step);

    assertThat(step.bytes("f")).isEqualTo(Files.readAllBytes(real.resolve("f")));
    assertThat(step.file("f").entry().modified()).isAfter(MountedSteps.STORED_TIME);
    assertThat(step.tree.failure()).isEmpty();
  }

  /// The kernel keeps the time of a file that it writes (gcsfuse 113, rclone 4763).
  @Test
  void theStoredTimeIsTheOneThatTheProgramSaw() throws Exception {
    Step step = steps.start("anna");
    step.eval("fd = open('ref', O_WRONLY); write(fd, b'x'); time.sleep(0.1); put('later', b'x')");
    step.eval("c = open('copy', O_WRONLY | O_CREAT); write(c, b'x'); utime(c, (5, 5)); close(c)");
    long seenNanos = Long.parseLong(step.eval("stat('ref').st_mtime_ns"));

    kill(step);

    assertThat(step.file("ref").entry().modified())
        .isEqualTo(Instant.EPOCH.plusNanos(seenNanos))
        .isAfter(MountedSteps.STORED_TIME)
        .isBefore(step.file("later").entry().modified());
    assertThat(step.file("copy").entry().modified()).isEqualTo(Instant.ofEpochSecond(5));
  }

  @Test
  void timesNeverGoBackBetweenTheKernelsClockAndTheWorkers() throws IOException {
    String script =
        "make = [mkdir, lambda n: put(n, b'x'), lambda n: close(open(n, O_CREAT))]; "
            + "[make[i % 3](str(i)) for i in range(600)]; "
            + "times = [stat(str(i)).st_mtime_ns for i in range(600)]; times == sorted(times)";

    assertThat(steps.start("anna").eval(script)).isEqualTo("True");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteThatFailsLateIsRecordedAndStopsTheProgram(boolean diskIsFull) throws Exception {
    Step step = steps.start("anna", true, diskIsFull ? GIB : MIB, Upload.Source.NONE);
    steps.headRoom.set(diskIsFull ? folder.toFile().getTotalSpace() : 0);
    var stopped = new CountDownLatch(1);
    step.tree.writes().whenLost(stopped::countDown);

    assertThat(step.eval(NEW + "write(fd, bytes(1500000)); close(fd)")).isEqualTo("ENOSPC");

    stopped.await();
    assertThat(step.tree.writes().anyLost()).isTrue();
    assertThat(step.tree.failure().isPresent()).isEqualTo(diskIsFull);
  }

  /// `fallocate` compares its range with the size, while cached writes are still extending the
  /// file.
  @Test
  void allocatingSpaceNeverCutsOffAWriteThatArrivesMeanwhile() {
    try (ScratchTree tree = steps.scratch.newTree(MIB, Upload.Source.NONE);
        var file = tree.open(tree.make(1, "f", Entry.Kind.FILE, 0600).number(), true, false)) {
      file.writeBack(ByteBuffer.allocate(9000), 0);

      file.grow(5000);

      assertThat(file.stat().sizeBytes()).isEqualTo(9000);
    }
  }

  @Test
  void aRefusedTruncationLosesNothing() throws IOException {
    Step step = steps.start("anna", true, MIB, Upload.Source.NONE);

    assertThat(step.eval(NEW + "ftruncate(fd, 1500000)")).isEqualTo("ENOSPC");
    assertThat(step.eval("write(fd, b'fits'); close(fd)")).isEqualTo("None");

    assertThat(step.tree.wasFull()).isTrue();
    assertThat(step.tree.writes().anyLost()).isFalse();
  }

  /// The scratch limit is smaller than the file, so its upload must never be abandoned.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[write(fd, block * 256) for i in range(40)]",
        "[(write(fd, block * 40 + b'odd'), fsync(fd)) for i in range(150)]",
        "[(write(fd, block * 200 + b'odd'), fsync(fd), posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED)) for i in range(30)]"
      })
  void aLargeOutputIsUploadedDespiteReorderedAndRepeatedPages(String writes) throws Exception {
    var upload = new MemoryUpload();
    Step step = steps.start("anna", true, 10 * MIB, _ -> Optional.of(upload));
    String start =
        "fd = open('f', O_WRONLY | O_CREAT); block = urandom(4096); md5 = hashlib.md5(); ";
    String hashing = "write = lambda fd, data: (md5.update(data), os.write(fd, data)); ";

    String digest = step.eval(start + hashing + writes + "; close(fd); md5.hexdigest()");
    kill(step);

    assertThat(step.file("f").storedEquivalent()).containsSame(upload);
    assertThat(Text.hex(Digests.md5().digest(upload.bytes.toByteArray()))).isEqualTo(digest);
  }

  @Test
  void aStalledFlushLeavesThreadsForOtherSteps() throws Exception {
    var stalled = new CountDownLatch(1);
    var resumed = new CountDownLatch(1);
    Step changes = steps.start("anna");
    Step other = steps.start("ben");
    changes.beforeFetch =
        () -> {
          stalled.countDown();
          Waits.uninterrupted(resumed::await);
        };
    try {
      // Each page is a request of its own, and the first must fetch the whole file.
      changes.eval(
          "fd = open('ref', O_WRONLY); [pwrite(fd, bytes(4096), i * 8192) for i in range(100)]; "
              + "import threading; threading.Thread(target=fsync, args=[fd]).start()");
      stalled.await();

      assertThat(other.eval("[put(str(i), b'x') for i in range(20)]; len(cat('ref'))"))
          .isEqualTo("" + MountedSteps.REF_BYTES);
    } finally {
      resumed.countDown();
    }
  }

  private static final class MemoryUpload implements Upload, StoredFile {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Override
    public OutputStream stream() {
      return bytes;
    }

    @Override
    public StoredFile finish() {
      return this;
    }

    @Override
    public void discard() {
      bytes.reset();
    }

    @Override
    public long sizeBytes() {
      return bytes.size();
    }

    @Override
    public void transferTo(long offset, long length, OutputStream sink) {
      try {
        sink.write(bytes.toByteArray(), (int) offset, (int) length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
