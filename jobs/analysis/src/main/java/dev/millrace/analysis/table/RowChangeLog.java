package dev.millrace.analysis.table;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Warning;
import dev.millrace.base.Text;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Logs rejected rows in `rejects.csv`, and duplicate rows and dropped, flagged or converted values
/// in `changes.csv`. Missing-value codes aren't logged, and neither is a conversion that applies to
/// a whole column, such as from kelvins to °C. Not thread-safe.
final class RowChangeLog {
  static final Set<String> FILES = Set.of("rejects.csv", "changes.csv");

  private static final int SHOWN_CHARS = 60;

  final RejectedRowInspector inspector;
  private final CsvWriter rejects;
  private final CsvWriter changes;
  private final Map<String, Tally> tallies = new TreeMap<>();
  private Optional<String> firstReject = Optional.empty();

  private long kept;
  private long duplicates;
  private long rejected;
  private long conflicts;

  private record Tally(long count, long firstLine, String firstText) {}

  RowChangeLog(Output output, Fields fields) throws IOException {
    this.inspector = new RejectedRowInspector(fields);

    this.rejects = output.csv("rejects.csv", "line", "reason", "text");
    this.changes = output.csv("changes.csv", "line", "column", "reason", "text");
  }

  void countKept(int rows) {
    kept += rows;
  }

  void reject(long line, String reason, String text) throws IOException {
    rejected++;
    writeReject(line, reason, text);
    if (firstReject.isEmpty()) {
      firstReject =
          Optional.of(
              "line %s ('%s') is rejected (%s)"
                  .formatted(line, Text.printable(text, SHOWN_CHARS), reason));
    }
  }

  /// Describes the first rejected row, as a clause for an error message.
  Optional<String> firstReject() {
    return firstReject;
  }

  void logConflict(long line, long keptLine, String text) throws IOException {
    conflicts++;
    rejects.number(line).text("conflict with line " + keptLine).text(text).endRow();
    countForWarning(
        "rows rejected: conflict, another row has the same key and other values", line, text);
  }

  private void writeReject(long line, String reason, String text) throws IOException {
    rejects.number(line).text(reason).text(text).endRow();
    countForWarning("rows rejected: " + reason, line, text);
  }

  void logDuplicate(long line, long keptLine, String text) throws IOException {
    duplicates++;
    logChange(line, "", "duplicate of line " + keptLine, text);
  }

  /// Logs a changed or suspicious value in `changes.csv`, and counts it towards a warning in the
  /// report.
  void logValueWithWarning(long line, String column, String reason, String text)
      throws IOException {
    logChange(line, column, reason, text);
    countForWarning(column + ": " + reason, line, text);
  }

  /// Logs an entry in `changes.csv` without raising a warning.
  void logChange(long line, String column, String reason, String text) throws IOException {
    changes.number(line).text(column).text(reason).text(text).endRow();
  }

  void countForWarning(String what, long line, String text) {
    Tally before = tallies.get(what);
    long count = before == null ? 1 : before.count() + 1;
    tallies.put(
        what,
        before == null || line < before.firstLine()
            ? new Tally(count, line, Text.printable(text, SHOWN_CHARS))
            : new Tally(count, before.firstLine(), before.firstText()));
  }

  /// Adds the row counts to `findings`, along with one warning for each kind of problem.
  void addTo(Findings findings) {
    inspector.addTo(findings);
    findings.countKept(kept);
    findings.countDuplicates(duplicates);
    findings.countRejected(rejected);
    findings.countConflicts(conflicts);
    tallies.forEach((what, tally) ->
        findings.warn(
            new Warning(
                Warning.COUNTED,
                "%s (%s in all, first in line %s: '%s')"
                    .formatted(what, tally.count(), tally.firstLine(), tally.firstText()),
                Map.of("count", "" + tally.count(), "line", "" + tally.firstLine()))));
  }
}
