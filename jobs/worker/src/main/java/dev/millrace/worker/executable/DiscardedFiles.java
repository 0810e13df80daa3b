package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.program.RunNotes;
import dev.millrace.sandbox.CommandWrapper;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// Finds the files that a command leaves in its working folder. These files are discarded if the
/// job's result is the command's standard output.
///
/// The folder is inside the sandbox, so a [CommandWrapper] sends the names through standard error,
/// each between [#MARK] and a zero byte. This class filters them out of that stream. An empty name
/// is a signal that the command left background processes. Hidden files and empty folders are
/// omitted, because the folder is also the command's `HOME`. Not thread-safe.
final class DiscardedFiles {
  private static final String MARK_TEXT = CommandWrapper.MARK;

  /// The bytes that precede each name: a zero byte and a fixed text.
  private static final byte[] MARK = ("\0" + MARK_TEXT).getBytes(UTF_8);

  /// A name that no discarded file can have, because their paths are relative.
  private static final String NO_PIPEFAIL = "/pipefail";

  /// The command with which a shell reports that it lacks the option `pipefail`.
  static final String REPORT_NO_PIPEFAIL =
      "printf '\\0%s%s\\0' >&2".formatted(MARK_TEXT, NO_PIPEFAIL);

  private static final int NAME_BYTES = 4096;

  /// Takes the reports that aren't about files, and returns whether a report is one of those.
  private final Predicate<String> otherReports;

  private final List<String> names = new ArrayList<>();
  private final ByteArrayOutputStream name = new ByteArrayOutputStream();

  /// The number of [#MARK] bytes matched so far, which are held back from the output. It stays at
  /// the mark's full length while the name that follows is read.
  private int matched;

  private boolean backgroundReported;
  private boolean lacksPipefail;

  DiscardedFiles(Predicate<String> otherReports) {
    this.otherReports = otherReports;
  }

  /// Returns the wrapper that sends the file names after the command has run.
  ///
  /// @param okStatuses the statuses that count as success, besides 0
  static CommandWrapper wrapper(List<Integer> okStatuses) {
    return new CommandWrapper(okStatuses, RunNotes.MAX_LISTED_FILES + 1);
  }

  /// Whether the wrapper script has reported that the command left background processes. Its
  /// `_settle` function then waits for the worker (see `CommandWrapper.AWAIT_BACKGROUND_FUNCTION`).
  boolean hasBackgroundProcesses() {
    return backgroundReported;
  }

  boolean lacksPipefail() {
    return lacksPipefail;
  }

  /// Processes the next bytes of standard error, and returns them without the embedded file names.
  byte[] filter(byte[] bytes, int length) {
    // Programs can write gigabytes here. A block is therefore copied in bulk if it contains no
    // mark, and doesn't continue a name or a mark from the previous block. Its last bytes are still
    // examined one by one, because a mark may begin there.
    int bulkBytes = length - MARK.length;
    boolean unmarked =
        bulkBytes > 0
            && matched < MARK.length
            && (matched == 0 || bytes[0] != MARK[matched])
            && !new String(bytes, 0, length, ISO_8859_1).contains(MARK_TEXT);
    ByteBuffer rest = ByteBuffer.allocate(length + MARK.length);
    if (unmarked) {
      rest.put(MARK, 0, matched).put(bytes, 0, bulkBytes);
      matched = 0;
    }
    for (int i = unmarked ? bulkBytes : 0; i < length; i++) {
      byte next = bytes[i];
      if (matched == MARK.length) {
        takeName(next);
        continue;
      }
      if (matched > 0 && next != MARK[matched]) {
        // The bytes that were held back weren't a mark after all, so pass them on.
        rest.put(MARK, 0, matched);
        matched = 0;
      }
      if (next == MARK[matched]) {
        matched++;
      } else {
        rest.put(next);
      }
    }
    return Arrays.copyOf(rest.array(), rest.position());
  }

  /// Returns the bytes that are still held back when standard error ends.
  byte[] finish() {
    return Arrays.copyOf(MARK, matched);
  }

  List<String> names() {
    return List.copyOf(names);
  }

  private void takeName(byte next) {
    if (next != 0 && name.size() < NAME_BYTES) {
      name.write(next);
      return;
    }
    if (name.size() == 0) {
      backgroundReported = true;
    } else if (name.toString(UTF_8).equals(NO_PIPEFAIL)) {
      lacksPipefail = true;
    } else if (!otherReports.test(name.toString(UTF_8))
        && names.size() <= RunNotes.MAX_LISTED_FILES) {
      names.add(name.toString(UTF_8));
    }
    name.reset();
    matched = 0;
  }
}
