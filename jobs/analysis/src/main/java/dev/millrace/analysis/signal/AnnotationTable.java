package dev.millrace.analysis.signal;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Writes a recording's annotations to `annotations.csv`. The file is created only if there is at
/// least one annotation. Not thread-safe.
final class AnnotationTable {
  private final Output output;
  private final RecordingClock clock;
  private @Nullable CsvWriter table;
  private long count;

  AnnotationTable(Output output, RecordingClock clock) {
    this.output = output;
    this.clock = clock;
  }

  void add(Annotation annotation) throws IOException {
    if (table == null) {
      table = output.csv("annotations.csv", "seconds", "time", "duration", "text");
    }
    table
        .number(annotation.seconds())
        .text(clock.at(annotation.seconds()))
        .number(annotation.durationSeconds())
        .text(annotation.text())
        .endRow();
    count++;
  }

  long count() {
    return count;
  }
}
