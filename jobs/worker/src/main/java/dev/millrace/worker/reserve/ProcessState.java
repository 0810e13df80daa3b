package dev.millrace.worker.reserve;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The state of a process as Linux reports it (`proc_pid_stat(5)`).
///
/// @param startTicks the start time, which distinguishes the process from an earlier one with the
///   same id
/// @param stopped whether a signal has suspended the process, as Ctrl-Z does
record ProcessState(long startTicks, boolean stopped) {
  /// The index of `starttime` among the fields after the name.
  private static final int START_FIELD = 19;

  /// Reads the state of a process. Returns nothing if it has ended, even if its parent has not
  /// noticed yet.
  ///
  /// @throws IOException if the state can't be determined
  static Optional<ProcessState> of(long process) throws IOException {
    Path file = Path.of("/proc/" + process + "/stat");
    String line;
    try {
      line = Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      if (Files.isReadable(file)) {
        throw e;
      }
      return Optional.empty();
    }
    // The line is `PID (NAME) STATE …`, and the name may contain spaces and parentheses. The state
    // is `Z` for a zombie, and `T` for a suspended process.
    String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    return fields[0].equals("Z")
        ? Optional.empty()
        : Optional.of(new ProcessState(Long.parseLong(fields[START_FIELD]), fields[0].equals("T")));
  }
}
