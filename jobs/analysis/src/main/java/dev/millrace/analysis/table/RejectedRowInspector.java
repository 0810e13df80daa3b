package dev.millrace.analysis.table;

import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.ChartedTexts;
import dev.millrace.analysis.vitals.News2;
import dev.millrace.base.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Inspects rejected rows for abnormal values, so that a recording does not appear normal merely
/// because its worst rows were rejected. Not thread-safe.
final class RejectedRowInspector {
  /// The maximum number of persons that are tracked separately. Rejected rows of any further person
  /// are recorded without a person, which makes them count for every person in the recording.
  private static final int MAX_PERSONS = 1000;

  private static final int MAX_VALUES = 4;
  private static final int SHOWN_CHARS = 200;

  /// One possible interpretation of a rejected row. A row with too many or too few cells has
  /// several, because the mismatch may be at any position.
  record Guess(String person, Cells cells) {}

  private final Fields fields;
  private final Map<String, Report.SetAside> byPerson = new TreeMap<>();

  RejectedRowInspector(Fields fields) {
    this.fields = fields;
  }

  /// Adds a rejected row. Only the interpretations with the largest number of plausible values are
  /// considered. If one of them has abnormal values, the row is counted for that interpretation's
  /// person. For each person, the line number and values of the first such row are kept.
  void add(long line, List<Guess> guesses) {
    long maxPlausible = guesses.stream().mapToLong(this::countPlausibleValues).max().orElse(0);
    for (Guess guess : guesses) {
      String values =
          countPlausibleValues(guess) < maxPlausible
              ? ""
              : guess.cells.list().stream()
                  .filter(this::isAbnormal)
                  .limit(MAX_VALUES)
                  .map(cell -> fields.column(cell.field()).name() + " " + cell.written())
                  .collect(Collectors.joining(", "));
      if (!values.isEmpty()) {
        String person =
            byPerson.size() < MAX_PERSONS && guess.person.length() <= SHOWN_CHARS
                ? guess.person
                : "";
        byPerson.merge(
            person,
            new Report.SetAside(person, 1, line, Text.printable(values, SHOWN_CHARS)),
            (first, _) ->
                new Report.SetAside(person, first.rows() + 1, first.line(), first.values()));
        return;
      }
    }
  }

  private long countPlausibleValues(Guess guess) {
    return IntStream.range(0, guess.cells.size())
        .filter(i -> !Double.isNaN(guess.cells.value(i)))
        .count();
  }

  /// Whether a cell suggests an abnormal reading. For example, an RR interval is abnormal outside
  /// 0.6 to 1.2 seconds, which corresponds to 50 to 100 beats per minute.
  private boolean isAbnormal(Cells.Cell cell) {
    Field field = fields.all().get(cell.field());
    Column column = field.column();
    double value = cell.number();
    if (field.use().isRrIntervals()) {
      double seconds = field.use() == Field.Use.SECOND_INTERVALS ? value : value / 1000;
      return seconds > 0 && (seconds < 0.6 || seconds > 1.2);
    }
    // A pulse of 0 may be a cardiac arrest instead of a loose sensor. A text cell's number is the
    // value that it stands for in the NEWS2 early warning score, where 0 is normal.
    return switch (cell.state()) {
      case OFF_SCALE -> true;
      case MISSING, IMPOSSIBLE -> false;
      case NO_SIGNAL -> value == 0 && column.news2().equals(Optional.of(Column.Parameter.PULSE));
      case TEXT, NOT_A_NUMBER -> value > 0 || ChartedTexts.mentionsAlarm(cell.text());
      case VALUE, FLAGGED, INFERRED ->
          column.isBeyondLimits(value) || News2.points(column, value) > 1;
    };
  }

  void addTo(Findings findings) {
    byPerson.values().forEach(findings::setAside);
  }
}
