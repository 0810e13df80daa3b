package dev.millrace.analysis.vitals;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The algorithm for vital signs. It holds the state of one person at a time. Not thread-safe.
public final class VitalSigns implements Algorithm {
  private static final int MOST_SERIES = 10_000;
  private static final int MOST_CHARTS = 256;

  private final List<Column> columns;
  private final boolean wide;
  private final Output output;
  private final Findings findings;
  private final SignTables tables;
  private final Grid grid;
  private final @Nullable News2Table news2;
  private final SortedMap<Integer, SignSeries> series = new TreeMap<>();
  private final Map<Integer, String> chartFiles = new HashMap<>();
  private final boolean[] filled;
  private @Nullable String person;
  private long firstMicros;
  private long lastMicros;
  private int seriesCount;

  /// @param wide whether each row has a cell for each sign
  public VitalSigns(
      String file,
      List<Column> columns,
      boolean wide,
      Template template,
      Timeline timeline,
      Output output,
      Findings findings)
      throws IOException {
    if (columns.stream().noneMatch(Column::numeric)) {
      throw new BadRecording(
          file, "no column has numbers", "check the file, or give the columns in a template");
    }
    this.columns = columns;
    this.wide = wide;
    this.output = output;
    this.findings = findings;
    this.tables = SignTables.create(file, template, timeline, output);
    this.grid =
        new Grid(
            columns,
            IntStream.range(0, columns.size()).filter(i -> columns.get(i).numeric()).toArray(),
            template,
            timeline,
            output);
    this.filled = new boolean[columns.size()];
    boolean scored = columns.stream().anyMatch(column -> column.news2().isPresent());
    this.news2 = scored ? new News2Table(columns, template, timeline, output) : null;
  }

  @Override
  public void add(Moment moment) throws IOException {
    if (!moment.person().equals(person)) {
      finish();
      person = moment.person();
      firstMicros = moment.micros();
    }
    lastMicros = moment.micros();
    Arrays.fill(filled, false);
    for (Moment.Value value : moment.values()) {
      filled[value.field()] = true;
      if (columns.get(value.field()).numeric()) {
        series(moment.person(), value.field()).add(moment.micros(), value);
        if (!Double.isNaN(value.number())) {
          grid.add(moment, value.field(), value.number());
        }
      }
    }
    for (int field = 0; wide && field < filled.length; field++) {
      if (!filled[field] && columns.get(field).numeric()) {
        series(moment.person(), field).addEmpty();
      }
    }
    if (news2 != null) {
      news2.add(moment);
    }
  }

  private SignSeries series(String name, int field) throws IOException {
    SignSeries known = series.get(field);
    if (known != null) {
      return known;
    }
    if (++seriesCount > MOST_SERIES) {
      throw new BadRecording(
          tables.file(),
          "its persons have more than 10,000 channels in all",
          "split it, or check which columns identify a person");
    }
    ChartWriter chart = null;
    if (seriesCount <= MOST_CHARTS) {
      String file = findings.chartFile();
      chartFiles.put(field, file);
      chart = new ChartWriter(output, file);
    } else {
      findings.warn("only the first 256 channels of all persons have a chart");
    }
    var added = new SignSeries(tables, name, columns.get(field), firstMicros, chart);
    series.put(field, added);
    return added;
  }

  /// Ends the current person.
  @Override
  public void finish() throws IOException {
    String name = person;
    if (name == null) {
      return;
    }
    Map<String, Report.Sign> signs = new LinkedHashMap<>();
    for (Map.Entry<Integer, SignSeries> entry : series.entrySet()) {
      Column column = columns.get(entry.getKey());
      String unit = column.unit().orElse("");
      Report.Sign sign = entry.getValue().finish(lastMicros);
      signs.put(column.name(), sign);
      findings.channel(column.name(), unit).add(sign.values());
      String file = chartFiles.get(entry.getKey());
      if (file != null) {
        Timeline time = tables.timeline();
        findings.chart(
            new Report.Chart(
                file,
                name,
                column.name(),
                unit,
                time.seconds(firstMicros),
                time.seconds(lastMicros),
                column.low(),
                column.high()));
      }
    }
    grid.flush();
    long interval =
        series.values().stream()
            .mapToLong(SignSeries::intervalMicros)
            .filter(micros -> micros > 0)
            .min()
            .orElse(0);
    findings.person(
        new Report.Person(
            name,
            signs,
            Optional.ofNullable(news2).map(News2Table::endPerson),
            Optional.of(tables.timeline().text().apply(firstMicros)),
            Optional.of(tables.timeline().text().apply(lastMicros)),
            Optional.of((lastMicros - firstMicros + interval) / 1e6)));
    series.clear();
    chartFiles.clear();
    person = null;
  }
}
