package dev.millrace.analysis.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The totals over several recordings, stored as the `report.json` next to their folders. Counts
/// and channels include only the recordings that were analysed successfully.
///
/// @param warnings the first 1,000 warnings, each prefixed with the name of its recording
/// @param leftOut the files in the folders that belong to no recording, each with the reason
public record Totals(
    int version,
    long done,
    long failed,
    long rowsIn,
    long kept,
    long duplicates,
    long rejected,
    long conflicts,
    List<String> warnings,
    Map<String, Report.Channel> channels,
    List<Entry> recordings,
    String notice,
    Map<String, String> leftOut) {
  private static final int MAX_WARNINGS = 1000;

  /// The counts of one recording.
  public record Entry(
      String name,
      Optional<String> failure,
      long rowsIn,
      long kept,
      long duplicates,
      long rejected) {}

  /// Accumulates reports into `Totals`. The result depends on the order in which they are added.
  /// Not thread-safe.
  public static final class Sum {
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, ChannelCounter> channels = new LinkedHashMap<>();
    private final Map<String, String> units = new HashMap<>();
    private final Map<String, String> leftOut = new LinkedHashMap<>();
    private long conflicts;

    public void add(String name, Report report) {
      entries.add(
          new Entry(
              name,
              report.failure(),
              report.rowsIn(),
              report.kept(),
              report.duplicates(),
              report.rejected()));
      conflicts += report.failure().isEmpty() ? report.conflicts() : 0;
      report.warnings().stream()
          .limit(MAX_WARNINGS - warnings.size())
          .forEach(warning -> warnings.add(name + ": " + warning));
      report
          .channels()
          .forEach((channel, values) -> {
            // Values in different units can't be added up. The first unit seen keeps the channel's
            // name, and each other unit gets its own entry, such as `Temp [°F]`.
            boolean sameUnit =
                units.computeIfAbsent(channel, _ -> values.unit()).equals(values.unit());
            channels
                .computeIfAbsent(
                    sameUnit ? channel : channel + " [" + values.unit() + "]",
                    _ -> new ChannelCounter(values.unit()))
                .add(values);
          });
    }

    /// Adds a recording that has no report.
    public void addFailure(String name, String failure) {
      entries.add(new Entry(name, Optional.of(failure), 0, 0, 0, 0));
    }

    public void addLeftOut(Map<String, String> reasons) {
      leftOut.putAll(reasons);
    }

    public Totals totals() {
      List<Entry> done = entries.stream().filter(entry -> entry.failure().isEmpty()).toList();
      Map<String, Report.Channel> counted = new LinkedHashMap<>();
      channels.forEach((name, counter) -> counted.put(name, counter.statistics()));
      return new Totals(
          1,
          done.size(),
          entries.size() - done.size(),
          done.stream().mapToLong(Entry::rowsIn).sum(),
          done.stream().mapToLong(Entry::kept).sum(),
          done.stream().mapToLong(Entry::duplicates).sum(),
          done.stream().mapToLong(Entry::rejected).sum(),
          conflicts,
          List.copyOf(warnings),
          counted,
          List.copyOf(entries),
          Report.NOTICE,
          leftOut);
    }
  }
}
