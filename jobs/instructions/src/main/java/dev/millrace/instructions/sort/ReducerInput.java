package dev.millrace.instructions.sort;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Text;
import dev.millrace.program.KeySorter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;

/// Supplies the input of a map-reduce job's reduce command. The sorted lines arrive as
/// [CountedLines], in which repeated lines are stored once with a count, and this class expands
/// them back into plain lines. Not thread-safe.
///
/// It also tracks the most frequent *key*, the text before a line's first separator. One run of the
/// command reads all lines of a key, so a very frequent key is reported to the user, for example
/// when the command exceeds a limit.
final class ReducerInput implements KeySorter.Lines {
  /// Keys with fewer lines than this are not reported.
  private static final long MIN_REPORTED_LINES = 10_000;

  static final int SHOWN_CHARS = 60;

  /// A key and the number of lines that have it.
  ///
  /// @param text the beginning of the key, for use in a message
  record Key(String text, long lines) {}

  private final RunMerge lines;
  private final byte[] buffer;
  private final byte separator;
  private int filled;

  // The key of the current line, and how many lines have had it so far.
  private byte[] key = {};
  private long keyLines;

  /// The most frequent key before the current one, if it has enough lines to be reported.
  private Optional<Key> frequent = Optional.empty();

  ReducerInput(RunMerge lines, byte[] buffer, byte separator) {
    this.separator = separator;
    this.lines = lines;
    this.buffer = buffer;
  }

  @Override
  public void writeTo(OutputStream target) throws IOException {
    lines.writeTo((bytes, start, end) -> {
      int from = start + CountedLines.COUNT_BYTES;
      int count = CountedLines.count(bytes, start);
      countKey(bytes, from, count);
      repeat(bytes, from, end - from, count, target);
    });
    target.write(buffer, 0, filled);
  }

  /// Writes a line `count` times. If the copies fit into the buffer, they are made there by
  /// repeatedly doubling what has already been copied.
  private void repeat(byte[] bytes, int from, int length, int count, OutputStream target)
      throws IOException {
    int total = length * count;
    if (total > buffer.length - filled) {
      target.write(buffer, 0, filled);
      filled = 0;
    }
    if (total > buffer.length) {
      for (int i = 0; i < count; i++) {
        target.write(bytes, from, length);
      }
      return;
    }
    System.arraycopy(bytes, from, buffer, filled, length);
    for (int done = length; done < total; done *= 2) {
      System.arraycopy(buffer, filled, buffer, filled + done, Math.min(done, total - done));
    }
    filled += total;
  }

  private void countKey(byte[] bytes, int from, int count) {
    int to = from;
    while (bytes[to] != separator && bytes[to] != '\n') {
      to++;
    }
    if (!Arrays.equals(bytes, from, to, key, 0, key.length)) {
      frequent = frequentKey();
      key = Arrays.copyOfRange(bytes, from, to);
      keyLines = 0;
    }
    keyLines += count;
  }

  /// Returns the key with the most lines so far, if it has enough lines to be reported.
  Optional<Key> frequentKey() {
    return keyLines >= MIN_REPORTED_LINES && keyLines > frequent.map(Key::lines).orElse(0L)
        ? Optional.of(new Key(Text.printable(new String(key, UTF_8), SHOWN_CHARS), keyLines))
        : frequent;
  }
}
