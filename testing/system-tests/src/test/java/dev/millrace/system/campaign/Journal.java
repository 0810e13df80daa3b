package dev.millrace.system.campaign;

import dev.millrace.base.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;

/// The events, counts and violations of a campaign. Events are written to a file at once.
/// Thread-safe.
final class Journal {
  private static final int REPORTED_VIOLATIONS = 20;

  private final Path file;
  private final long startNanos = Clock.system().nanoTime();
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
  private final Set<String> violations = new CopyOnWriteArraySet<>();

  Journal(Path file) {
    this.file = file;
  }

  /// The time since the campaign began.
  long nanos() {
    return Clock.system().nanoTime() - startNanos;
  }

  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.4f", nanos / 1e9);
  }

  synchronized void note(String event) {
    Instant now = Instant.ofEpochMilli(Clock.system().currentMillis());
    try {
      Files.writeString(
          file,
          "%s %s %s%n".formatted(now, seconds(nanos()), event),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void count(String what) {
    count(what, 1);
  }

  void count(String what, long times) {
    counts.merge(what, times, Long::sum);
  }

  long countOf(String what) {
    return counts.getOrDefault(what, 0L);
  }

  /// Selects what was never counted.
  List<String> missing(List<String> names) {
    return names.stream().filter(it -> countOf(it) == 0).toList();
  }

  /// Returns a view of those counts that have not grown since this call.
  Supplier<List<String>> expect(List<String> names) {
    Map<String, Long> before = new HashMap<>(counts);
    return () -> names.stream().filter(it -> countOf(it) == before.getOrDefault(it, 0L)).toList();
  }

  /// Notes a failure that a fault may cause.
  void tolerate(String what, String why) {
    count("tolerated: " + what);
    note("tolerated: " + what + ": " + why);
  }

  void violation(String what) {
    if (violations.add(what)) {
      note("VIOLATION " + what);
    }
  }

  boolean isClean() {
    return violations.isEmpty();
  }

  String report() {
    var text = new StringBuilder(violations.size() + " violations\n");
    violations.stream().limit(REPORTED_VIOLATIONS).forEach(it -> text.append(it).append('\n'));
    counts.forEach((what, count) -> text.append("%8d  %s%n".formatted(count, what)));
    return text.toString();
  }
}
