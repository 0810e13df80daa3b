package dev.millrace.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Bytes;
import dev.millrace.model.task.TaskLog;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// A ring buffer that keeps the last 64 KiB of a task's log. Thread-safe.
final class LogTail {
  static final int BYTES = TaskLog.MAX_BYTES;

  private static final int MAX_INPUTS = 256;

  /// Maps log positions to a description of the input that the task was processing from that
  /// position on. Only the most recent inputs are kept.
  @GuardedBy("this")
  private final NavigableMap<Long, String> inputs = new TreeMap<>();

  @GuardedBy("this")
  private String input = "";

  /// Holds the byte at log position `p` at index `p % BYTES`. It grows on demand up to `BYTES`.
  @GuardedBy("this")
  private byte[] ring = {};

  @GuardedBy("this")
  private long written;

  /// Records that further log output belongs to `name`, which describes one or more input files, or
  /// the input of a reducer.
  synchronized void input(String name) {
    input = name;
  }

  synchronized String input() {
    return input;
  }

  synchronized void add(byte[] source, int offset, int length) {
    if (inputs.isEmpty() || !inputs.lastEntry().getValue().equals(input)) {
      inputs.put(written, input);
      if (inputs.size() > MAX_INPUTS) {
        inputs.pollFirstEntry();
      }
    }
    // Only the last `BYTES` of a long write can be kept. They are copied in two steps: `first`
    // bytes up to the end of the ring, and the rest from its start.
    int skipped = Math.max(0, length - BYTES);
    written += skipped;
    reserve(Math.min(BYTES, written + length - skipped));
    int left = length - skipped;
    int at = (int) (written % BYTES);
    int first = Math.min(left, BYTES - at);
    System.arraycopy(source, offset + skipped, ring, at, first);
    System.arraycopy(source, offset + skipped + first, ring, 0, left - first);
    written += left;
  }

  @GuardedBy("this")
  private void reserve(long bytes) {
    if (ring.length < bytes) {
      ring = Arrays.copyOf(ring, (int) Math.min(BYTES, Math.max(bytes, 2L * ring.length)));
    }
  }

  /// Returns the total number of bytes logged, including those that are no longer retained.
  synchronized long totalBytesLogged() {
    return written;
  }

  /// Returns the retained bytes.
  byte[] bytes() {
    return read(0, BYTES).bytes().toArray();
  }

  /// Returns the retained log from position `from` on, limited to its last `maxBytes`.
  synchronized TaskLog read(long from, int maxBytes) {
    byte[] bytes = new byte[Math.clamp(written - from, 0, Math.clamp(maxBytes, 0, BYTES))];
    long start = written - bytes.length;
    int at = (int) (start % BYTES);
    int first = Math.min(bytes.length, BYTES - at);
    System.arraycopy(ring, at, bytes, 0, first);
    System.arraycopy(ring, 0, bytes, first, bytes.length - first);
    // Include the input that was current at `start`, and all later ones.
    return new TaskLog(
        start,
        Bytes.copyOf(bytes),
        inputs.tailMap(Objects.requireNonNullElse(inputs.floorKey(start), start), true));
  }

  /// Returns the retained log as text, replacing invalid UTF-8.
  String text() {
    return new String(bytes(), UTF_8);
  }
}
