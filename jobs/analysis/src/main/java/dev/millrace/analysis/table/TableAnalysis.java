package dev.millrace.analysis.table;

import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.OpenDoubts;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Timeline;
import dev.millrace.analysis.vitals.VitalSigns;
import java.io.IOException;

/// The pipeline for a table: check the rows, sort them, remove duplicates, run the algorithm.
public final class TableAnalysis {
  private static final long SORT_BYTES = 8 << 20;

  private TableAnalysis() {}

  /// Analyses a table.
  ///
  /// @throws BadRecording also when more rows are damaged than the template allows
  /// @throws OpenDoubts when the table leaves a question open
  public static void run(
      String file, Rows.Opener table, Template template, Output output, Findings findings)
      throws IOException {
    Layout layout = Layout.detect(file, table, template, findings::warn, output::check);
    if (!layout.evidence().doubts().isEmpty()) {
      throw new OpenDoubts(file, layout.evidence().doubts());
    }
    TimeReader clock =
        Layout.clock(
            file, layout.header(), template, layout.timeFormat().orElseThrow(), layout.decimal());
    Template.Conflict conflict =
        template
            .duplicates()
            .flatMap(Template.Duplicates::conflict)
            .orElse(Template.Conflict.FIRST);
    var trace = new Trace(output, findings);
    var sort =
        new ExternalSort(
            Reading.order(conflict == Template.Conflict.LAST && !layout.fast()),
            output,
            SORT_BYTES);
    var reader = new RowReader(layout, template, clock, trace);
    long earliest = read(file, table, layout, reader, trace, sort::add, output::check);
    layout.fields().checkRequired();
    if (!layout.fast()) {
      layout.fields().warnOfMissingRules();
    }
    if (clock.hasCalendar()) {
      findings.start(clock.write(earliest));
    }
    var timeline = new Timeline(clock.hasCalendar() ? earliest : 0, clock::write);
    Algorithm algorithm =
        layout.lead() >= 0
            ? new EcgTable(file, layout, output, findings)
            : new VitalSigns(
                file,
                layout.fields().all(),
                layout.header().channel() < 0,
                template,
                timeline,
                output,
                findings);
    var kept = new KeptRows(layout, clock, trace, output, findings, algorithm);
    var duplicates =
        new Duplicates(file, layout, clock, trace, conflict == Template.Conflict.FAIL, kept);
    if (layout.fast()) {
      var rounded = new RoundedTimes(layout.sampling(), duplicates);
      sort.finish(rounded);
      rounded.finish();
    } else {
      sort.finish(duplicates);
    }
    kept.flush();
    algorithm.finish();
    trace.finish();
    long damaged = findings.rejectedRows() + kept.damaged();
    if (damaged > template.damageThreshold() * findings.rowsIn()) {
      throw new BadRecording(
          file,
          damaged
              + " of "
              + findings.rowsIn()
              + " rows are damaged, and the template allows a share of "
              + CsvWriter.plain(template.damageThreshold()),
          "see rejects.csv and changes.csv, or raise maxDamaged");
    }
  }

  /// Passes the valid rows on, and returns their earliest time.
  private static long read(
      String file,
      Rows.Opener table,
      Layout layout,
      RowReader reader,
      Trace trace,
      ExternalSort.Sink sink,
      Runnable check)
      throws IOException {
    long earliest = Long.MAX_VALUE;
    try (Rows rows = table.open()) {
      for (Rows.Line row; (row = Layout.nextFilled(rows, check)) != null; ) {
        if (row.number() > layout.header().lastLine()) {
          Reading reading = reader.read(row);
          if (reading != null) {
            earliest = Math.min(earliest, reading.micros());
            sink.add(reading);
          }
        } else {
          trace.note(row.number(), "", "title or header", row.text());
        }
      }
    }
    if (earliest == Long.MAX_VALUE) {
      trace.finish();
      throw trace
          .firstReject()
          .map(first ->
              new BadRecording(
                  file,
                  "it has no valid row, and " + first,
                  "see rejects.csv, and check the clock of the template"))
          .orElseGet(
              () -> new BadRecording(file, "it has no row after the header", "export it again"));
    }
    return earliest;
  }
}
