package dev.millrace.sandbox.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.millrace.testkit.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartScriptTest {
  private static final int PIPE_PAGES = 16;

  @TempDir Path temp;

  /// A node that runs as root gives the shell's streams to the sandbox's user, and may do so while
  /// the shell is still joining its cgroups. A full pipe stands in for a cgroup that is slow to
  /// join.
  @Test
  void aShellThatIsJoiningACgroupHasNoChildAndYieldsOnlyItsPipe() throws Exception {
    Path procs = temp.toRealPath().resolve("cgroup.procs");
    assertThat(new ProcessBuilder("mkfifo", procs.toString()).start().waitFor()).isZero();
    Path orders = Files.writeString(temp.resolve("orders"), "exit 7\n");
    byte[] filling = new byte[PIPE_PAGES * pageBytes()];
    try (var cgroup = new RandomAccessFile(procs.toFile(), "rw")) {
      cgroup.write(filling);
      Process shell =
          new ProcessBuilder(StartScript.waitingCommand(Path.of("/bin/sh"), List.of(procs), orders))
              .start();
      try {
        Await.until("the write to the cgroup", () -> standardOutput(shell), procs::equals);
        assertThat(shell.children()).isEmpty();
        assertThatIOException()
            .isThrownBy(() -> ShellPipe.open(shell, 1, Duration.ofMillis(5)))
            .withMessageContaining("still joining a cgroup");

        var opening = new FutureTask<>(() -> ShellPipe.open(shell, 1));
        Thread opener = Thread.ofPlatform().start(opening);
        Await.until("a waiting thread", opener::getState, Thread.State.TIMED_WAITING::equals);
        cgroup.readFully(filling);
        try (ShellPipe pipe = opening.get()) {
          assertThat(Files.readSymbolicLink(pipe.path()).toString()).startsWith("pipe:");
        }
        assertThat(cgroup.readLine()).isEqualTo("0");
        shell.getOutputStream().write(StartScript.GO.getBytes(US_ASCII));
        shell.getOutputStream().close();
        assertThat(shell.waitFor()).isEqualTo(7);
      } finally {
        shell.destroyForcibly();
      }
    }
  }

  private static int pageBytes() throws IOException {
    Process getconf = new ProcessBuilder("getconf", "PAGESIZE").start();
    return Integer.parseInt(new String(getconf.getInputStream().readAllBytes(), US_ASCII).strip());
  }

  private static Path standardOutput(Process shell) {
    Path link = Path.of("/proc/" + shell.pid() + "/fd/1");
    try {
      return Files.readSymbolicLink(link);
    } catch (IOException _) {
      return link; // The stream is closed for a moment during a redirection.
    }
  }
}
