package dev.millrace.analysis.vitals;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// The result tables and analysis settings that are shared by all vital signs of a recording.
///
/// @param windowMicros the length of the time windows for which `windows` has a row of statistics
/// @param gapSeconds the interval above which missing data counts as a gap, or empty to derive it
///   from each sign's usual interval
/// @param minEpisodeSeconds how long values must be abnormal to be listed in `episodes`
/// @param spo2Scale which of the two SpO2 scales of the NEWS2 early warning score to use, 1 or 2
/// @param setting where the recording was made: on a ward, during sleep or in daily life
/// @param news2 whether the NEWS2 early warning score and its thresholds for adults apply
/// @param episodes the table of periods in which a vital sign is outside its normal range
record SignTables(
    String file,
    Timeline timeline,
    long windowMicros,
    Optional<Double> gapSeconds,
    double minEpisodeSeconds,
    int spo2Scale,
    Template.Setting setting,
    boolean news2,
    CsvWriter windows,
    CsvWriter gaps,
    CsvWriter episodes) {
  private static final int DEFAULT_WINDOW_SECONDS = 300;

  static SignTables create(String file, Template template, Timeline timeline, Output output)
      throws IOException {
    return of(
        file,
        template,
        timeline,
        output.csv(
            "windows.csv",
            "person",
            "channel",
            "from",
            "count",
            "min",
            "max",
            "mean",
            "p5",
            "p25",
            "p50",
            "p75",
            "p95"),
        output.csv("gaps.csv", "person", "channel", "from", "to", "seconds"),
        output.csv(
            "episodes.csv",
            "person",
            "channel",
            "from",
            "to",
            "side",
            "count",
            "extreme",
            "seconds",
            "area"));
  }

  /// Creates the same settings, but with output files that are discarded.
  static SignTables discardingOutput(String name, Template template, Timeline timeline) {
    var nowhere = new CsvWriter(OutputStream.nullOutputStream());
    return of(name, template, timeline, nowhere, nowhere, nowhere);
  }

  private static SignTables of(
      String file,
      Template template,
      Timeline timeline,
      CsvWriter windows,
      CsvWriter gaps,
      CsvWriter episodes) {
    Optional<Template.Algorithm> algorithm = template.algorithm();
    return new SignTables(
        file,
        timeline,
        algorithm.flatMap(Template.Algorithm::windowSeconds).orElse(DEFAULT_WINDOW_SECONDS)
            * 1_000_000L,
        algorithm.flatMap(Template.Algorithm::gapSeconds),
        algorithm.flatMap(Template.Algorithm::leastEpisodeSeconds).orElse(0.0),
        algorithm.flatMap(Template.Algorithm::spo2Scale).orElse(1),
        template.setting(),
        template.usesNews2(),
        windows,
        gaps,
        episodes);
  }

  /// Begins a row with the person, channel and start time, which all three tables have.
  CsvWriter beginRow(CsvWriter table, String person, Column column, long fromMicros) {
    return table.text(person).text(column.name()).text(timeline.text().apply(fromMicros));
  }

  /// Rounds a computed statistic to six decimals.
  static double rounded(double value) {
    return Math.rint(value * 1e6) / 1e6;
  }
}
