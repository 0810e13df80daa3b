package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.cgroup.CgroupFiles;
import dev.millrace.sandbox.os.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// A reference to the pipe behind a standard stream of a shell that runs a [StartScript].
///
/// While the shell joins a cgroup, its standard output refers to the cgroup's file instead. A path
/// under the shell's `/proc` folder can therefore change its target at any time, but this can't.
record ShellPipe(int descriptor) implements AutoCloseable {
  /// How long joining the cgroups may take. It normally takes a few milliseconds.
  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(1);

  private static final long POLL_NANOS = 1_000_000;

  /// Waits until the stream refers to its pipe.
  ///
  /// @throws IOException if the shell has ended or is stuck joining a cgroup, or if this process
  ///   may not see its streams
  static ShellPipe open(Process shell, int stream) throws IOException {
    return open(shell, stream, JOIN_TIMEOUT);
  }

  static ShellPipe open(Process shell, int stream, Duration timeout) throws IOException {
    Path link = Path.of("/proc/" + shell.pid() + "/fd/" + stream);
    int[] descriptor = new int[1];
    for (long polls = timeout.toNanos() / POLL_NANOS; polls > 0; polls--) {
      // The stream is closed for a moment during a redirection.
      CgroupFiles.awaitCondition(() -> {
        descriptor[0] = Libc.openPath(link);
        return descriptor[0] >= 0 || !shell.isAlive();
      });
      if (descriptor[0] < 0) {
        throw new IOException(link + ": can't be opened");
      }
      var opened = new ShellPipe(descriptor[0]);
      boolean isPipe = false;
      try {
        isPipe = opened.isPipe();
      } finally {
        if (!isPipe) {
          opened.close();
        }
      }
      if (isPipe) {
        return opened;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new IOException(link + ": the shell is still joining a cgroup");
  }

  Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  private boolean isPipe() throws IOException {
    return Files.readSymbolicLink(path()).toString().startsWith("pipe:");
  }

  @Override
  public void close() {
    Libc.close(descriptor);
  }
}
