package dev.millrace.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.TaskId;
import dev.millrace.model.task.TaskLog;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.util.Objects;
import java.util.function.Consumer;

/// Turns byte ranges of one task attempt's log into lines. The ranges may overlap or leave gaps,
/// and no byte is delivered twice. Not thread-safe.
///
/// The cursor stores only a position. An unfinished line stays unread, so the next range contains
/// it again.
final class LogCursor {
  /// A line without a terminator, such as `Aligning...`, is delivered anyway once this many reads
  /// have found it unfinished.
  private static final int UNFINISHED_READS = 4;

  private static final int MAX_CHARACTER_BYTES = 4;

  private final TaskId task;
  private final int attempt;
  private long position;
  private int unfinishedReads;

  /// Whether the previous line ended with a line feed. If it didn't, a terminator that follows
  /// immediately belongs to that line, like the `\n` of a `\r\n`.
  private boolean afterLineFeed = true;

  LogCursor(TaskId task, int attempt) {
    this.task = task;
    this.attempt = attempt;
  }

  long position() {
    return position;
  }

  /// Delivers the lines in a range of the log that haven't been delivered yet. Besides a line
  /// terminator, the point where the task moved on to its next input also ends a line.
  ///
  /// The `\n` of a `\r\n` doesn't produce an empty line. An empty line is delivered only if the
  /// task really wrote a blank line, or if output was skipped before it, so that the gap is
  /// reported.
  ///
  /// @param isLastRange whether no further range will follow
  void read(TaskLog log, boolean isLastRange, Consumer<LogLine> sink) {
    byte[] bytes = log.bytes().toArray();
    // `start`, `limit` and `end` are indexes into `bytes`. `position`, `offset` and `nextInput` are
    // positions in the whole log, in which `bytes` begins at `log.offset()`.
    int start = Math.clamp(position - log.offset(), 0, bytes.length);
    while (start < bytes.length) {
      long offset = log.offset() + start;
      long nextInput = Objects.requireNonNullElse(log.inputs().higherKey(offset), log.end());
      int limit = (int) Math.min(bytes.length, nextInput - log.offset());
      int end = lineEnd(bytes, start, limit);
      boolean terminated = end < limit;
      // The last line is unfinished, so leave it for the next range. If it stays unfinished for
      // several reads, deliver its complete characters.
      if (end == bytes.length && !isLastRange) {
        end = characterEnd(bytes, start);
        if (++unfinishedReads < UNFINISHED_READS || end == start) {
          return;
        }
      }
      boolean lineFeed = terminated && bytes[end] == '\n';
      // Deliver the line if it has text, follows skipped output, or is a real blank line.
      if (end > start || offset > position || (lineFeed && afterLineFeed)) {
        sink.accept(
            new LogLine(
                task,
                attempt,
                log.inputAt(offset),
                offset,
                offset - position,
                new String(bytes, start, end - start, UTF_8)));
      }
      afterLineFeed = lineFeed;
      unfinishedReads = 0;
      start = terminated ? end + 1 : end;
      position = log.offset() + start;
    }
  }

  /// Returns the index of the next line terminator, or `limit` if there is none. A carriage return
  /// ends a line too, because progress bars never write a line feed.
  private static int lineEnd(byte[] bytes, int start, int limit) {
    int end = start;
    while (end < limit && bytes[end] != '\n' && bytes[end] != '\r') {
      end++;
    }
    return end;
  }

  /// Returns the length of `bytes`, excluding an incomplete UTF-8 character at the end.
  private static int characterEnd(byte[] bytes, int start) {
    var tail = ByteBuffer.wrap(bytes).position(Math.max(start, bytes.length - MAX_CHARACTER_BYTES));
    UTF_8
        .newDecoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .decode(tail, CharBuffer.allocate(MAX_CHARACTER_BYTES), false);
    return tail.position();
  }
}
