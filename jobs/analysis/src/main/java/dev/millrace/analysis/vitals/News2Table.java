package dev.millrace.analysis.vitals;

import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// Scores each time of a recording, and writes `news2.csv`. No value is carried over from an
/// earlier time. Not thread-safe.
final class News2Table {
  /// A time with fewer parameters is counted, but not written.
  private static final int LEAST_WRITTEN = 4;

  private static final Pattern AIR = Pattern.compile("(?i)(?:room )?air|ra|no?|false|0");
  private static final Pattern OXYGEN =
      Pattern.compile("(?i)oxygen|o2|y(?:es)?|true|1|(?=.*[1-9])[\\d.,]+ ?l(?:pm|/min)?");
  private static final Pattern ALERT = Pattern.compile("(?i)a|alert");
  private static final Pattern NOT_ALERT =
      Pattern.compile("(?i)[cvpu]|cvpu|(?:new )?confus(?:ed|ion)|voice|pain|unresponsive");

  private final List<Column> columns;
  private final int[] ranks;
  private final boolean[] fahrenheit;
  private final boolean enoughColumns;
  private final int scale;
  private final Timeline timeline;
  private final CsvWriter csv;
  private long complete;
  private long incomplete;
  private int highest;
  private int highestAtLeast = -1;

  News2Table(List<Column> columns, Template template, Timeline timeline, Output output)
      throws IOException {
    this.columns = columns;
    List<String> names = template.columns().stream().map(Column::name).toList();
    this.ranks =
        columns.stream()
            .mapToInt(column ->
                names.contains(column.name()) ? names.indexOf(column.name()) : names.size())
            .toArray();
    this.fahrenheit = new boolean[columns.size()];
    for (int i = 0; i < fahrenheit.length; i++) {
      fahrenheit[i] =
          Column.fold(columns.get(i).unit().orElse("")).matches("(?:deg)?f(?:ahrenheit)?");
    }
    this.enoughColumns =
        columns.stream().flatMap(column -> column.news2().stream()).distinct().count()
            >= LEAST_WRITTEN;
    this.scale = template.algorithm().flatMap(Template.Algorithm::spo2Scale).orElse(1);
    this.timeline = timeline;
    this.csv =
        output.csv(
            "news2.csv",
            "person",
            "time",
            "score",
            "risk",
            "respiration",
            "spo2",
            "oxygen",
            "systolic",
            "pulse",
            "consciousness",
            "temperature",
            "atLeast");
  }

  /// Of two columns for one parameter, the one that the template lists first counts.
  void add(Moment moment) throws IOException {
    if (!enoughColumns) {
      incomplete++;
      return;
    }
    Map<Column.Parameter, Double> values = new EnumMap<>(Column.Parameter.class);
    Map<Column.Parameter, Integer> chosen = new EnumMap<>(Column.Parameter.class);
    for (Moment.Value value : moment.values()) {
      Column column = columns.get(value.field());
      if (column.news2().isPresent() && value.status() == Moment.Status.KEPT) {
        Column.Parameter parameter = column.news2().get();
        double number = number(parameter, column, value);
        if (!Double.isNaN(number)
            && ranks[value.field()] < chosen.getOrDefault(parameter, Integer.MAX_VALUE)) {
          chosen.put(parameter, ranks[value.field()]);
          values.put(parameter, number);
        }
      }
    }
    if (values.size() < LEAST_WRITTEN) {
      incomplete++;
      return;
    }
    Map<Column.Parameter, Integer> points = News2.points(values, scale);
    OptionalInt score = News2.score(points);
    complete += score.isPresent() ? 1 : 0;
    incomplete += score.isPresent() ? 0 : 1;
    highest = Math.max(highest, score.orElse(0));
    csv.text(moment.person()).text(timeline.text().apply(moment.micros()));
    csv.text(score.isPresent() ? Integer.toString(score.getAsInt()) : "").text(News2.risk(points));
    for (Column.Parameter parameter : Column.Parameter.values()) {
      csv.text(Objects.toString(points.get(parameter), ""));
    }
    int atLeast = points.values().stream().mapToInt(Integer::intValue).sum();
    highestAtLeast = Math.max(highestAtLeast, atLeast);
    csv.number(atLeast).endRow();
  }

  private double number(Column.Parameter parameter, Column column, Moment.Value value) {
    if (column.numeric()) {
      return fahrenheit[value.field()] ? (value.number() - 32) / 1.8 : value.number();
    }
    return switch (parameter) {
      case OXYGEN -> either(value.text(), AIR, OXYGEN);
      case CONSCIOUSNESS -> either(value.text(), ALERT, NOT_ALERT);
      case RESPIRATION, SPO2, SYSTOLIC, PULSE, TEMPERATURE -> Double.NaN;
    };
  }

  private static double either(String text, Pattern zero, Pattern one) {
    return zero.matcher(text).matches() ? 0 : one.matcher(text).matches() ? 1 : Double.NaN;
  }

  /// The scores since the last call.
  Report.Scores endPerson() {
    var scores =
        new Report.Scores(
            complete,
            incomplete,
            complete == 0 ? Optional.empty() : Optional.of(highest),
            Optional.of(highestAtLeast).filter(sum -> sum >= 0));
    complete = 0;
    incomplete = 0;
    highest = 0;
    highestAtLeast = -1;
    return scores;
  }
}
