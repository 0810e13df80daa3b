package dev.millrace.model.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Limits;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// A range of what one task attempt wrote to standard error.
///
/// @param offset the position of `bytes` in everything that the attempt wrote
/// @param inputs the name of each input, keyed by the log position at which the output for that
///   input begins. There can be several, because one task can run its command several times
public record TaskLog(long offset, Bytes bytes, NavigableMap<Long, String> inputs) {
  /// Only this much of the end of a log is kept.
  public static final int MAX_BYTES = (int) (64 * ByteUnits.KIB);

  public static final TaskLog EMPTY = new TaskLog(0, Bytes.EMPTY, new TreeMap<>());

  private static final String ATTEMPT = "attempt";
  private static final String OFFSET = "offset";
  private static final String INPUT_KEY_PREFIX = "at-";

  /// The metadata space that is reserved for the attempt and the offset.
  private static final int FIXED_METADATA_BYTES = 100;

  public TaskLog {
    inputs = Collections.unmodifiableNavigableMap(new TreeMap<>(inputs));
  }

  /// Rebuilds a log from its stored object. Release 0.5 and earlier stored no metadata.
  public static TaskLog stored(byte[] content, Map<String, String> metadata) {
    NavigableMap<Long, String> inputs = new TreeMap<>();
    metadata.forEach((name, value) -> {
      if (name.startsWith(INPUT_KEY_PREFIX)) {
        inputs.put(
            Long.parseLong(name.substring(INPUT_KEY_PREFIX.length())),
            URLDecoder.decode(value, UTF_8));
      }
    });
    return new TaskLog(
        Long.parseLong(metadata.getOrDefault(OFFSET, "0")), Bytes.copyOf(content), inputs);
  }

  /// The attempt that wrote a stored log.
  public static Optional<AttemptId> attempt(Map<String, String> metadata) {
    return Optional.ofNullable(metadata.get(ATTEMPT)).map(AttemptId::parse);
  }

  /// The metadata to store with the bytes. The earliest inputs are left out if not all fit.
  public Map<String, String> metadata(AttemptId attempt) {
    Map<String, String> metadata = new HashMap<>();
    metadata.put(ATTEMPT, attempt.toString());
    metadata.put(OFFSET, Long.toString(offset));
    int sizeBytes = FIXED_METADATA_BYTES;
    for (Map.Entry<Long, String> input : inputs.descendingMap().entrySet()) {
      String name = INPUT_KEY_PREFIX + input.getKey();
      String value = URLEncoder.encode(input.getValue(), UTF_8).replace("%2F", "/");
      sizeBytes += name.length() + value.length();
      if (sizeBytes > Limits.METADATA_BYTES) {
        break;
      }
      metadata.put(name, value);
    }
    return metadata;
  }

  /// The position after the last byte.
  public long end() {
    return offset + bytes.length();
  }

  /// Returns the input that was being processed when the byte at `position` was written, or an
  /// empty string if that is unknown.
  public String inputAt(long position) {
    Map.Entry<Long, String> input = inputs.floorEntry(position);
    return input == null ? "" : input.getValue();
  }

  /// Describes all inputs of this range.
  public String input() {
    return RunningTask.describe(List.copyOf(inputs.values()));
  }

  /// The bytes as text, in which invalid UTF-8 is replaced.
  public String text() {
    return new String(bytes.toArray(), UTF_8);
  }
}
