package dev.millrace.workflow;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One invocation of a stand-in, such as `docker run …`. A stand-in is a script that `millrace
/// workflow` puts on a workflow engine's `PATH` in place of a container tool, and that forwards
/// each invocation to this process.
interface StandInCall {
  /// What a standard stream of the stand-in refers to.
  ///
  /// @param target a path, or a name such as `pipe:[1234]`
  record Descriptor(String target, long offset) {
    /// The file's path, unless the stream is a pipe, a socket or a device.
    Optional<Path> file() {
      return target.startsWith("/") && !isDevice()
          ? Optional.of(Path.of(target))
          : Optional.empty();
    }

    boolean isDevice() {
      return target.startsWith("/dev/") && !target.startsWith("/dev/shm/");
    }

    boolean isTerminal() {
      return target.startsWith("/dev/pts/")
          || target.startsWith("/dev/tty")
          || target.endsWith("/" + EngineOutput.TERMINAL_PIPE);
    }
  }

  /// The name under which the stand-in was called.
  String tool();

  List<String> arguments();

  Map<String, String> variables();

  Path workingDirectory();

  Descriptor input();

  Descriptor output();

  Descriptor errorOutput();

  /// Reads standard input. Call it at most once, and before writing any output.
  InputStream openInput();

  OutputStream out();

  OutputStream err();

  /// Tells the stand-in to advance its standard output by `bytes`, because that output was stored
  /// directly in the file to which the stream is redirected.
  void skipOutput(long bytes);

  /// Runs `action` when the stand-in has exited or was killed, at once if that has happened.
  void onExit(Runnable action);

  /// Prints a line to standard output.
  void println(String line);
}
