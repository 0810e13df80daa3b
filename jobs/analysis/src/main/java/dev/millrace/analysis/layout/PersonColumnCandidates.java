package dev.millrace.analysis.layout;

import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.DateText;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.TimeFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the columns that might identify different persons, in a table that has no known person
/// column. The analysis asks the user about these columns instead of treating all rows as one
/// person's.
///
/// Only *label* columns are considered, which hold words or whole numbers that aren't measurements.
/// A label column whose values recur is a candidate if it tells apart rows that have the same time.
/// Unless its heading suggests something else, such as `status`, it is also a candidate if it looks
/// like names or IDs, or if the time or a vital sign jumps when its value changes.
///
/// A table is *wide* (`header.isWide()`) if it has one column per vital sign. Otherwise, it has one
/// row per measurement, and its *channel* column says which vital sign the row is about.
///
/// @param sample the first rows of the table
/// @param template the settings that describe how to read the table, such as its known columns
/// @param header says which columns already have a role, such as the time or the channel
record PersonColumnCandidates(Sample sample, Template template, Header header) {
  private static final Pattern NON_PERSON_NAME =
      Pattern.compile(
          ".*(?:status|state|stage|phase|event|quality|activity|position|posture|alarm|comment|note|remark|annotation|marker"
              + "|source|version|device|sensor|mode|rhythm|type|category|sex|gender|zone|day|step|lap|trend|tag)s?");
  private static final Pattern ID_NAME =
      Pattern.compile("(?i).*(?:id|nr|number|code|key|(?<![a-z])no|#)\\.?");

  /// Cell values that are common flags or mere punctuation, and so can't name a person.
  private static final Pattern PLAIN_WORD =
      Pattern.compile(
          "(?i)true|false|yes|no|on|off|ok|good|poor|bad|low|high|normal|(?:in)?valid|left|right|[ap]m|[yn]|\\W+");

  private static final Pattern SMALL_NUMBER = Pattern.compile("\\d{1,4}(?:\\.0)?");
  private static final Pattern LONG_NUMBER = Pattern.compile("\\d{5,}(?:\\.0)?");

  /// A change counts as a jump if it exceeds this multiple of the mean change between rows with the
  /// same label.
  private static final double JUMP_FACTOR = 3;

  private static final int MAX_CHOICES = 5;

  /// Asks the user about candidate columns whose values change within the first rows.
  ///
  /// @throws AmbiguousFileException if there are any such columns
  void askIfAnyColumnMayIdentifyPersons() {
    // The first filter requires several values that recur: at most two distinct values for every
    // three rows. The second applies the rules in the class comment. Columns that tell apart
    // simultaneous rows are the strongest candidates, and are listed first.
    List<Integer> possible =
        labelColumns()
            .filter(i ->
                sample.distinctCount(i) > 1
                    && sample.distinctCount(i) * 3 <= sample.rows().size() * 2L
                    && !followsChannel(i))
            .filter(i ->
                distinguishesSimultaneousRows(i)
                    || (!nameSuggestsNonPerson(i)
                        && (looksLikeName(i) || timeOrVitalSignJumpsWith(i))))
            .sorted(Comparator.comparing(i -> !distinguishesSimultaneousRows(i)))
            .limit(MAX_CHOICES)
            .toList();
    if (!possible.isEmpty()) {
      throw newPersonQuestion(possible);
    }
  }

  /// Returns the label columns whose value is constant in the first rows. Such a column may still
  /// change later in the file. In a table with one row per measurement, a column is returned only
  /// if its value also contains a digit.
  List<Integer> constantLabelColumns() {
    return labelColumns()
        .filter(i -> sample.distinctCount(i) == 1 && !nameSuggestsNonPerson(i))
        .filter(i -> header.isWide() || sample.mostCellsMatch(i, cell -> cell.matches(".*\\d.*")))
        .toList();
  }

  AmbiguousFileException newPersonQuestion(List<Integer> columns) {
    List<String> names = columns.stream().map(header.names()::get).toList();
    Stream<FormatQuestion.Choice> choices =
        names.stream()
            .map(name -> new FormatQuestion.Choice(name, "this column names the persons"));
    return new AmbiguousFileException(
        sample.file(),
        new FormatQuestion(
            "person",
            "the rows differ in " + String.join(" and ", names) + ", and may be of several persons",
            Stream.concat(
                    choices,
                    Stream.of(
                        new FormatQuestion.Choice(Template.NONE, "all rows are of one person")))
                .toList()));
  }

  /// Returns the columns in which at least 90% of the rows have a word or a whole number that is
  /// not a measurement.
  private Stream<Integer> labelColumns() {
    var missing = new MissingCodes(template);
    Predicate<String> isLabel =
        cell ->
            SMALL_NUMBER.matcher(cell).matches()
                || LONG_NUMBER.matcher(cell).matches()
                || !(cell.isEmpty()
                    || missing.isMissing(cell, Double.NaN)
                    || ColumnProfile.isMeasured(cell)
                    || PLAIN_WORD.matcher(cell).matches()
                    || DateText.isTime(cell));
    // The first filter is a quick test of a column's first cells. The second counts the labels in
    // all sampled rows, and caches the result for each distinct cell in `seen`.
    return header.unassignedColumns().stream()
        .filter(i -> !isMeasurement(sample.heading(i)) && sample.mostCellsMatch(i, isLabel))
        .filter(i -> {
          Map<String, Boolean> seen = new HashMap<>();
          return sample.cells(i).filter(cell -> seen.computeIfAbsent(cell, isLabel::test)).count()
                  * 10
              >= sample.rows().size() * 9L;
        });
  }

  /// Whether a heading names something measured: a column that the template knows, a quantity with
  /// a unit, a vital sign, the intervals between heartbeats (RR), a time or date, or an ECG lead.
  private boolean isMeasurement(Heading heading) {
    NameWords words = heading.words();
    return template.findByNameOrAlias(heading.name()).isPresent()
        || heading.withUnitFromName().unit().flatMap(Units::canonical).isPresent()
        || words.vitalSign().isPresent()
        || words.mayMeanRrIntervals()
        || words.has(NameWords.Term.TIME, NameWords.Term.DATE)
        || LeadNames.isLead(heading.name());
  }

  /// Whether a column tells apart rows that have the same time, as a person column does when
  /// several people are measured at once.
  ///
  /// A column of waveform samples does that too if the timestamps are rounded, but it has many more
  /// distinct values. So unless the column looks like names, its number of distinct values is
  /// limited to three times the number of rows per timestamp.
  ///
  /// For example, with two rows per timestamp the limit is six. A column with the bed numbers 1 and
  /// 2 qualifies, and a column of waveform samples with 200 different values doesn't.
  private boolean distinguishesSimultaneousRows(int column) {
    return !header.time().columns().isEmpty()
        && sample.distinguishesSimultaneousRows(header, column)
        && (looksLikeName(column)
            || sample.distinctCount(column) * header.time().distinctTimeCount(sample)
                <= 3L * sample.rows().size());
  }

  /// Whether a column's name suggests something other than a person, such as `status`. A name also
  /// counts if it has a word that the vocabulary of column names files under `Term.OTHER` (known,
  /// but not a vital sign), unless the name ends like an ID.
  private boolean nameSuggestsNonPerson(int column) {
    Heading heading = sample.heading(column);
    return heading.matches(NON_PERSON_NAME)
        || (heading.words().has(NameWords.Term.OTHER)
            && !ID_NAME.matcher(heading.name()).matches());
  }

  /// Whether a column's value is determined by the channel (the name of the row's measurement), as
  /// a measurement's code is. It is if each channel always appears with the same value, so that
  /// there are as many distinct (channel, value) pairs as there are channels.
  private boolean followsChannel(int column) {
    return !header.isWide()
        && sample.rows().stream()
                .map(row -> List.of(row.get(header.channel()), row.get(column)))
                .distinct()
                .count()
            == sample.distinctCount(header.channel());
  }

  /// Whether a column looks like names or IDs. It does in any of these cases:
  ///
  /// - Its heading ends like an ID, as `patient_nr` does.
  /// - It holds words such as `Smith` rather than numbers.
  /// - It holds long numbers such as `104233`, with at most 20 distinct values, or one for every 20
  ///   rows if that is more. Waveform samples are long numbers too, but have far more values.
  private boolean looksLikeName(int column) {
    return ID_NAME.matcher(sample.heading(column).name()).matches()
        || !sample.mostCellsMatch(column, Numbers::isNumber)
        || (sample.mostCellsMatch(column, LONG_NUMBER.asMatchPredicate())
            && sample.distinctCount(column) <= Math.max(20, sample.rows().size() / 20));
  }

  /// Whether the time or a vital sign jumps when this column's value changes.
  ///
  /// The rows of different persons either come in one block per person (`AAABBB`) or alternate
  /// (`ABABAB`). In a table with one column per vital sign, a column that fits neither pattern is
  /// excluded: it changes only now and then and returns to earlier values, as a flag does.
  private boolean timeOrVitalSignJumpsWith(int column) {
    List<String> cells = sample.cells(column).toList();
    long changes =
        IntStream.range(1, cells.size())
            .filter(i -> !cells.get(i).equals(cells.get(i - 1)))
            .count();
    // Blocks have fewer changes than distinct values. Alternating means a change in at least a
    // quarter of the rows.
    if (header.isWide() && changes >= sample.distinctCount(column) && changes * 4 < cells.size()) {
      return false;
    }
    // In a wide table, the vital signs are the numeric columns that the template knows. Otherwise
    // they all share the one value column.
    List<Integer> vitalSignColumns =
        header.isWide()
            ? header.unassignedColumns().stream()
                .filter(
                    i -> template.column(header.names().get(i)).filter(Column::numeric).isPresent())
                .toList()
            : List.of(header.value());
    double[] times =
        sample.rows().stream().mapToDouble(row -> roughTime(header.time().text(row))).toArray();
    return jumps(column, times)
        || vitalSignColumns.stream().anyMatch(sign -> jumps(column, sample.numbers(sign)));
  }

  /// Whether `values` change much more between rows with different labels than between rows with
  /// the same label. A row's label is its cell in `column`. Rows with the same label don't have to
  /// be adjacent.
  ///
  /// For example, a heart rate of 60, 61, 60 under the label `A`, followed by 95, 96, 95 under `B`,
  /// changes by 1 within a label and by 35 between them, which is more than three times as much.
  private boolean jumps(int column, double[] values) {
    // Only rows of the same time *series* are compared, such as all heart rate rows of a table that
    // has a channel column. The maps hold the index of the latest row of each series, and of each
    // label within a series.
    Map<List<String>, Integer> lastOfSeries = new HashMap<>();
    Map<List<Object>, Integer> lastOfLabel = new HashMap<>();
    List<Double> between = new ArrayList<>();
    DoubleSummaryStatistics within = new DoubleSummaryStatistics();
    for (int i = 0; i < values.length; i++) {
      if (Double.isNaN(values[i])) {
        continue;
      }
      List<String> row = sample.rows().get(i);
      Integer before = lastOfSeries.put(header.seriesKey(row), i);
      Integer previousWithSameLabel =
          lastOfLabel.put(List.of(header.seriesKey(row), row.get(column)), i);
      // If the series' previous row isn't also this label's previous row, the label has changed.
      if (before != null && !before.equals(previousWithSameLabel)) {
        between.add(Math.abs(values[i] - values[before]));
      }
      if (previousWithSameLabel != null) {
        within.accept(Math.abs(values[i] - values[previousWithSameLabel]));
      }
    }
    // More than half of the changes between labels must be jumps.
    double jump = JUMP_FACTOR * Math.max(1, within.getAverage());
    return within.getCount() > 0
        && between.stream().filter(change -> change > jump).count() * 2 > between.size();
  }

  /// Returns an approximate time in an arbitrary unit, for use before the clock's format is known.
  /// Returns NaN if the text is not a time.
  private static double roughTime(String text) {
    DateText date = DateText.parse(text);
    if (date != null) {
      return Stream.of(TimeFormat.DAY_FIRST, TimeFormat.MONTH_FIRST)
          .mapToLong(date::epochMicrosIn)
          .filter(micros -> micros != DateText.NONE)
          .mapToDouble(micros -> (double) micros)
          .findFirst()
          .orElse(Double.NaN);
    }
    // Try a time of day, which is -1 if the text isn't one, and then a plain number.
    long ofDay = DateText.timeOfDay(text);
    return ofDay >= 0 ? (double) ofDay : 1e6 * Numbers.parse(text.replace(',', '.'), '.');
  }
}
