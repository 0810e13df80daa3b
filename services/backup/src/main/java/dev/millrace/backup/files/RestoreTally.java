package dev.millrace.backup.files;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.ChangePlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Collects the counts, notes and failures for the report of a [FileRestore]. Thread-safe.
final class RestoreTally {
  /// The character limit for the notes, and separately for the failures. A report must fit into one
  /// catalog record.
  private static final int MAX_CHARS = 16_000;

  /// The counters in the report.
  enum Figure {
    FILES("files"),
    VERSIONS("versions"),
    SIZE_BYTES("sizeBytes"),
    UNCHANGED("unchangedFiles"),
    ERASED("erasedFiles"),
    FAILED("failedFiles");

    private final String field;

    Figure(String field) {
      this.field = field;
    }
  }

  /// Keeps the first lines up to the limit, and counts the rest.
  private static final class Lines {
    private final List<String> kept = new ArrayList<>();
    private long chars;
    private long omittedLines;

    void add(String line) {
      chars += line.length();
      if (chars <= MAX_CHARS) {
        kept.add(line);
      } else {
        omittedLines++;
      }
    }

    List<String> all() {
      return omittedLines == 0
          ? List.copyOf(kept)
          : Stream.concat(
                  kept.stream(),
                  Stream.of("and " + omittedLines + " more: choose a smaller folder to see them"))
              .toList();
    }
  }

  @GuardedBy("this")
  private final Map<String, Long> figures = new HashMap<>();

  @GuardedBy("this")
  private final Lines notes = new Lines();

  @GuardedBy("this")
  private final Lines failures = new Lines();

  synchronized void add(Figure figure, long amount) {
    figures.merge(figure.field, amount, Long::sum);
  }

  synchronized void note(String line) {
    notes.add(line);
  }

  synchronized void fail(String line) {
    add(Figure.FAILED, 1);
    failures.add(line);
  }

  /// Builds the report.
  synchronized BackupReport report(String snapshot, ChangePlan plan) {
    Stream.of(Figure.values()).forEach(figure -> add(figure, 0));
    return new BackupReport(
        Optional.of(snapshot), Map.copyOf(figures), notes.all(), failures.all(), Optional.of(plan));
  }
}
