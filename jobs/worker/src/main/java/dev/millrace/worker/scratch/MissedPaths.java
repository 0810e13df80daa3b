package dev.millrace.worker.scratch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;

/// The paths that a command has looked for in vain, outside its stored folders. They reveal whether
/// it would have found more on the user's PC. Not thread-safe.
///
/// The command collects them by reading any new name that starts with [#REPORT_PREFIX]. That file
/// holds the paths since the previous report, each followed by a zero byte. A folder that was
/// listed has a final slash.
///
/// Searching the command's text would miss the paths that a tool builds, and tracing system calls
/// would slow down every file operation.
final class MissedPaths {
  static final String REPORT_PREFIX = ".millrace-missed-";

  private static final int ENTRY_BYTES = 96;

  private final ScratchSpace space;
  private final Set<String> paths = new LinkedHashSet<>();
  private int heapBytes;

  MissedPaths(ScratchSpace space) {
    this.space = space;
  }

  void add(String path) {
    if (!paths.contains(path)) {
      int bytes = ENTRY_BYTES + Character.BYTES * path.length();
      space.takeHeap(bytes);
      heapBytes += bytes;
      paths.add(path);
    }
  }

  /// Returns the next report.
  ByteBuffer drain() {
    var report = new StringBuilder();
    paths.forEach(path -> report.append(path).append('\0'));
    paths.clear();
    space.releaseHeap(heapBytes);
    heapBytes = 0;
    return ByteBuffer.wrap(report.toString().getBytes(UTF_8));
  }
}
