package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.LogLine;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats log lines for a terminal.
final class LogText {
  private LogText() {}

  /// Prints a log line prefixed with its input, such as `[reads/a.fastq] aligned 10%`.
  static void print(LogLine line, Consumer<String> out) {
    String prefix =
        "["
            + (line.input().isEmpty() ? "task " + line.task() : Printable.of(line.input()))
            + (line.attempt() > 1 ? ", attempt " + line.attempt() : "")
            + "] ";
    if (line.skippedBytes() > 0) {
      out.accept(prefix + "(" + ByteUnits.format(line.skippedBytes()) + " of output skipped)");
    }
    out.accept(prefix + printable(line.text()));
  }

  /// Escapes all control characters except tabs.
  static String printable(String text) {
    return Stream.of(text.split("\t", -1)).map(Printable::of).collect(Collectors.joining("\t"));
  }
}
