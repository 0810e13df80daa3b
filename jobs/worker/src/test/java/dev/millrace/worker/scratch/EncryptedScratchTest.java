package dev.millrace.worker.scratch;

import static dev.millrace.base.ByteUnits.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Real programs in the sandbox, with their scratch on a disk.
@Timeout(120)
@Tag("needs:sandbox")
@Tag("needs:fuse")
@Tag("needs:python3")
@Tag("needs:sqlite3")
final class EncryptedScratchTest {
  private static final long MEMORY_BYTES = 32 * MIB;
  private static final long ON_DISK = 100 * MIB;
  private static final AtomicLong HEAD_ROOM = new AtomicLong();

  @TempDir private static Path folder;
  private static BubblewrapSandbox sandbox;

  @BeforeAll
  static void open() throws IOException {
    Files.createDirectories(folder.resolve("disk/of-a-killed-node"));
    var disk = new ScratchDisk(folder.resolve("disk"), _ -> HEAD_ROOM.get());
    sandbox =
        new BubblewrapSandbox(
            folder.resolve("sandbox"),
            Clock.system(),
            SharedFolders.NONE,
            new EncryptedScratch(disk, Clock.system()));
  }

  @AfterAll
  static void close() {
    sandbox.close();
    assertThat(folder).isEmptyDirectory();
  }

  private static String run(long scratchBytes, String script) throws IOException {
    return run(scratchBytes, script, new SandboxEnd.Exited(0));
  }

  private static String run(long scratchBytes, String script, SandboxEnd end) throws IOException {
    var limits = new SandboxLimits(MEMORY_BYTES, 32, 1, scratchBytes, 100_000);
    List<String> command = List.of("bash", "-ec", "exec 2>&1; " + script);
    try (RunningProgram running =
        sandbox.start(
            new SandboxRequest(
                command, Map.of(), List.of(), limits, false, List.of(), Optional.empty()))) {
      String said = new String(running.stdout().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(running.await()).as(said).isEqualTo(end);
      assertThat(running.scratchOnDisk()).isEqualTo(scratchBytes > MEMORY_BYTES);
      return said;
    }
  }

  @Test
  void aFileCanBeLargerThanTheMemoryAndIsGoneAfterTheRun() throws IOException {
    assertThat(run(ON_DISK, "seq 5000000 | cat > out/a; seq 5000000 | cmp - out/a; wc -c < out/a"))
        .isEqualTo("38888896\n");
    assertThat(folder.resolve("disk")).isEmptyDirectory();
  }

  @Test
  void theSizeIsALimitAlsoForFilesWithoutAName() throws IOException {
    String fill = "truncate -s 100M a; exec 3<> a; rm a; ";
    assertThat(run(ON_DISK, fill + "truncate -s 0 /dev/fd/3; echo y > b; cat b")).isEqualTo("y\n");
    assertThat(run(ON_DISK, fill + "echo x > b || :", new SandboxEnd.OutOfScratch()))
        .endsWith("No space left on device\n");
  }

  @Test
  void aFullDiskFailsTheRunEvenIfTheProgramIgnoresIt() {
    HEAD_ROOM.set(folder.toFile().getTotalSpace());
    try {
      assertThatThrownBy(() -> run(ON_DISK, "seq 100000 > a || true"))
          .hasMessageContainingAll("reserved for the store", "compute.scratch-folder");
    } finally {
      HEAD_ROOM.set(0);
    }
  }

  @Test
  void toolsBehaveAsWithScratchInMemory() throws IOException {
    String script =
        """
        mkdir -m 700 d; echo one > d/a; ln d/a b; echo two >> b; cat d/a; test b -ef d/a
        ln -s d/a link; cat link; touch -d @86400 b; cp -a d e; stat -c %Y e/a
        mv -T d e || echo kept; rmdir d || echo kept; echo new > c; mv c e/a; cat e/a
        mkfifo pipe; echo piped > pipe & cat pipe; wait
        cp /usr/bin/echo tool; ./tool runs; chmod 444 tool; test -x tool || echo x > tool || true
        mkdir gone; echo open > gone/f; exec 3< gone/f; rm -r gone; read -r line <&3; echo $line
        fallocate -l 9000 hole; flock hole cksum hole; tar c b d link | tar x -C out
        seq 50000 | sort -S 200K -r | cksum
        python3 - <<'END'
        import mmap, socket, sqlite3, tempfile
        socket.socket(socket.AF_UNIX).bind("socket")
        with tempfile.TemporaryFile(buffering=0) as file:
            file.truncate(5000)
            with mmap.mmap(file.fileno(), 0) as memory:
                memory[4090:4100] = b"0123456789"
            print(file.read().strip(bytes(1)))
        base = sqlite3.connect("base")
        base.executescript("pragma journal_mode=wal; create table t(a); insert into t values (7)")
        print(base.execute("select a from t").fetchall())
        base.close()
        END
        find * -printf '%p %y %m %u' ! -type d -printf ' %n %s' , -printf '\\n' | sort
        """;
    assertThat(run(ON_DISK, script)).isEqualTo(run(16 * MIB, script));
  }
}
