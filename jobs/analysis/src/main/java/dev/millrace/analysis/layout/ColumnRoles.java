package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.TableStart;
import dev.millrace.tables.UnreadableTableException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Identifies the role of each special column in a table of vital signs, from the column names and
/// a sample of rows. Settings in the template (the user's analysis settings) take precedence. Any
/// table may have time, person and device columns. A table with one row per measurement also has a
/// "channel" column that names the measurement (such as `HR`), a value column and perhaps a unit
/// column.
///
/// A *key* column, such as the device, tells apart rows that have the same time, person and
/// channel, so that they don't count as duplicates. Columns are given by index, and -1 means that
/// there is no such column.
record ColumnRoles(Sample sample, Template template) {
  /// Column names that clearly indicate a person. All name patterns in this class are matched
  /// against a name's letters and digits in lower case, so `Patient_ID` is matched as `patientid`.
  /// Some include German or Spanish names, such as `wert` (value) and `einheit` (unit).
  private static final Pattern PERSON =
      Pattern.compile(
          "(?:patient|subject|person|pat|case|stay|participant|proband|volunteer|encounter)(?:id|no|nr|number|nummer|code|name)?|pid|mrn");

  /// Column names, such as `id` or `name`, that indicate a person only if the column's values
  /// repeat.
  private static final Pattern MAYBE_PERSON =
      Pattern.compile(
          "(?:record|study|user|animal|pt|hadm|.*(?:patient|subj|stay|admission|participant).*)?id|(?:full|last|sur|user)?name|room|paciente|subj|user(?:code|no|key)?");

  /// Longer names that mention a person and end in "id", such as `subject_study_id`.
  private static final Pattern ID_OF_PERSON =
      Pattern.compile(".*(?:patient|subj|participant|hospitali[sz]ation|encounter).*id");

  private static final Pattern DEVICE = Pattern.compile("(?:device|bed|monitor)(?:id|no|number)?");
  private static final Pattern CHANNEL =
      Pattern.compile(
          "(?:channel|param(?:eter)?|signal|sign|vital(?:sign)?|variable|measure(?:ment)?|metric|item|observation)(?:name|type|id|conceptid)?|label|type|name|code|tag|description");
  private static final Pattern VALUE =
      Pattern.compile("values?|value(?:as)?num(?:ber)?|val|wert|result|reading");
  private static final Pattern ENDS_IN_VALUE = Pattern.compile(".*(?:value|result|wert)");
  private static final Pattern UNIT =
      Pattern.compile("units?(?:sourcevalue|name)?|uom|valueuom|einheit");

  /// Names of ID and counter columns, such as `recordid` or `seq`. The lookbehind excludes ordinary
  /// words that end in "id", such as "valid", "acid", "fluid" and "carotid".
  private static final Pattern IDENTIFIER =
      Pattern.compile(
          "(?:.*(?<!val|ac|flu|liqu|carot|lip|o))?id|.*(?:nr|number)|(?:sample|frame|row|packet|n)?(?:|index|idx|no|seq|counter)|sampleinterval|unnamed0");

  /// The most distinct values that an automatically chosen key column may have.
  private static final int MAX_KEYS = 12;

  /// The length of the longest text that is still taken for a device ID.
  private static final int LONGEST_LABEL = 64;

  /// How many distinct values are examined when a column is tested for vital sign names or units.
  private static final int MAX_LABELS = 100;

  /// Whether a heading is that of an ID or counter column. A heading with a known unit never is.
  static boolean isIdentifier(Heading heading) {
    return heading.matches(IDENTIFIER) && heading.unit().flatMap(Units::canonical).isEmpty();
  }

  /// Determines all the roles. For example, in a table with the columns
  /// `time,patient,parameter,value,unit` and the row `08:00,P1,HR,72,bpm`, `parameter` is the
  /// channel column. The table `time,patient,HR,SpO2` has no channel or value column, so it is
  /// *wide*: it has one column per vital sign.
  Header header() {
    TimeColumns time = TimeColumns.find(sample, template.clock());
    Optional<Template.Measurements> configured = template.measurements();
    Optional<Integer> configuredChannel =
        configured.flatMap(Template.Measurements::channel).map(sample::indexOfColumn);
    // The value column is the one in the template, or else one with a name such as `value`. Failing
    // that, it is found from its numbers, which needs a channel column. Unless the template sets
    // one, a table with a column named after a vital sign has no channel column: it is wide.
    int value =
        configured
            .flatMap(Template.Measurements::value)
            .map(sample::indexOfColumn)
            .or(() ->
                Stream.of(firstColumnNamed(VALUE), firstColumnNamed(ENDS_IN_VALUE))
                    .filter(i -> i >= 0)
                    .findFirst())
            .orElseGet(() ->
                findValueColumn(
                    configuredChannel.orElseGet(
                        () -> hasVitalSignColumn() ? -1 : findChannelColumn(/* value= */ -1)),
                    time));
    int channel = value < 0 ? -1 : configuredChannel.orElseGet(() -> findChannelColumn(value));
    if (configured.isPresent() && channel < 0) {
      throw new UnreadableTableException(
          sample.file(),
          "the columns of its measurements are not clear",
          "set both measurements.channel and measurements.value");
    }
    int unit =
        configured
            .flatMap(Template.Measurements::unit)
            .map(sample::indexOfColumn)
            .orElseGet(() -> channel < 0 ? -1 : findUnitColumn(channel, value));
    List<Integer> person = findPersonColumns(channel);
    // The key columns are the template's, or else the device columns, minus any that already serve
    // as person, time or channel.
    List<Integer> key =
        template
            .duplicates()
            .map(it -> it.key().stream().map(sample::indexOfColumn).toList())
            .orElseGet(() -> findDeviceColumns())
            .stream()
            .filter(i -> !person.contains(i) && !time.columns().contains(i) && i != channel)
            .toList();
    var header =
        new Header(
            sample.headings().stream().map(Heading::name).toList(),
            time,
            person,
            key,
            channel,
            channel < 0 ? -1 : value,
            unit);
    // Look for a further key column only in a table that has one row per measurement and a known
    // person, and only if the template says nothing about duplicates.
    boolean hasPerson = !person.isEmpty() || !template.person().isEmpty();
    return hasPerson && !header.isWide() && template.duplicates().isEmpty()
        ? withKey(header)
        : header;
  }

  /// Adds a key column, if there is one: a column that distinguishes rows with the same time,
  /// person and channel. A clinical trial, for example, measures several times per visit, and has a
  /// column that says which repetition each row is. If several columns qualify, the one with the
  /// fewest distinct values is chosen.
  private Header withKey(Header header) {
    return header.unassignedColumns().stream()
        .filter(i ->
            sample.distinctCount(i) <= MAX_KEYS
                && !isIdentifier(sample.heading(i))
                && sample.distinguishesSimultaneousRows(header, i))
        .min(Comparator.comparingLong(sample::distinctCount))
        .map(header::withKey)
        .orElse(header);
  }

  /// Whether the column that identifies persons is known, as opposed to guessed. It is known if the
  /// template sets it, if it has more than one value, or if its name clearly indicates a person.
  boolean isPersonColumnCertain(Header header) {
    return !template.person().isEmpty()
        || header.person().stream()
            .anyMatch(i ->
                sample.distinctCount(i) > 1
                    || sample.heading(i).matches(PERSON)
                    || sample.heading(i).matches(ID_OF_PERSON));
  }

  /// Whether any column is named after a vital sign. `template.column(name)` returns the vital sign
  /// or other variable that a name stands for, if the template knows one.
  private boolean hasVitalSignColumn() {
    return sample.headings().stream()
        .anyMatch(heading -> template.column(heading.name()).filter(Column::numeric).isPresent());
  }

  /// Finds the value column: the one whose numbers are most often typical of the vital sign named
  /// in the row's channel cell. It must have a typical number in more than half of the rows that
  /// name a vital sign. Time and ID columns are skipped, as are columns whose name contains a word
  /// that rules out a vital sign (`Term.OTHER`). Returns -1 if there is no value column.
  ///
  /// On a tie the last column wins, because a table that has both original values and values in
  /// standard units puts the standard ones further right.
  private int findValueColumn(int channel, TimeColumns time) {
    if (channel < 0) {
      return -1;
    }
    Map<String, Optional<Column>> vitalSignByName = new HashMap<>();
    List<Optional<Column>> vitalSignByRow =
        sample
            .cells(channel)
            .map(cell -> vitalSignByName.computeIfAbsent(cell, template::column))
            .toList();
    // Start with the count that a column must reach: just over half of the rows with a vital sign.
    long bestCount = vitalSignByRow.stream().flatMap(Optional::stream).count() / 2 + 1;
    int best = -1;
    for (int column = 0; column < sample.headings().size(); column++) {
      double[] numbers = sample.numbers(column);
      long typicalCount =
          IntStream.range(0, numbers.length)
              .filter(i ->
                  vitalSignByRow
                      .get(i)
                      .filter(sign -> VitalSignResolver.isTypical(sign, numbers[i]))
                      .isPresent())
              .count();
      Heading heading = sample.heading(column);
      if (typicalCount >= bestCount
          && !time.columns().contains(column)
          && !isIdentifier(heading)
          && !heading.words().has(NameWords.Term.OTHER)) {
        bestCount = typicalCount;
        best = column;
      }
    }
    return best;
  }

  /// Finds the unit column, or returns -1. A column with a name such as `unit` wins. Otherwise, the
  /// candidates are the columns whose cells are mostly units, and the one nearest to the value
  /// column is chosen. A distance of `d` columns counts as `d` to the right, but as `2d + 1` to the
  /// left, because a unit usually follows its value.
  private int findUnitColumn(int channel, int value) {
    return firstColumnNamed(UNIT) >= 0
        ? firstColumnNamed(UNIT)
        : sample
            .columns()
            .filter(i ->
                i != value
                    && sample.mostCellsMatch(
                        i,
                        cell ->
                            !ColumnProfile.isMeasured(cell) && Units.canonical(cell).isPresent()))
            .filter(i -> hasUnitsOf(channel, i))
            .boxed()
            .min(Comparator.comparingInt(i -> i > value ? i - value : 2 * (value - i) + 1))
            .orElse(-1);
  }

  /// Whether `column` could hold the units of the vital signs that the column `channel` names. This
  /// rules out columns that only look like units, such as a ward `C`, a sex `F` or a patient `K`.
  ///
  /// A cell *fits* if it is the unit of its row's vital sign, or is `kPa`, `Hz` or empty. Rows with
  /// a temperature, or with no known unit, aren't checked. The column passes if at least one cell
  /// fits, or if no row could be checked. A column that is named like a person column never passes.
  private boolean hasUnitsOf(int channel, int column) {
    List<Boolean> fitting =
        sample.rows().stream()
            .map(row -> new Header.Item(row.get(channel), row.get(column)))
            .distinct()
            .limit(MAX_LABELS)
            .flatMap(item ->
                template
                    .column(item.name())
                    .flatMap(Column::unit)
                    .filter(unit -> !unit.startsWith("°"))
                    .map(unit ->
                        Units.comparisonKey(unit).equals(Units.comparisonKey(item.unit()))
                            || Units.comparisonKey(item.unit()).matches("kpa|hz|"))
                    .stream())
            .toList();
    return !sample.heading(column).matches(PERSON) && (fitting.isEmpty() || fitting.contains(true));
  }

  /// Finds the channel column: the one that names the most vital signs, or else one with a name
  /// such as `parameter`. Returns -1 if there is none.
  ///
  /// @param value the index of the value column, or -1 if that is not known yet
  private int findChannelColumn(int value) {
    // Start with a column that has a name such as `parameter`. The name counts only if the value
    // column also has a plain name such as `value`. Prefer a column whose values repeat, because an
    // ID that is unique to each row does not name a measurement.
    List<Integer> candidatesByName =
        value >= 0 && sample.heading(value).matches(VALUE)
            ? nonEmptyColumnsNamed(CHANNEL)
            : List.of();
    int best =
        Stream.concat(
                candidatesByName.stream()
                    .filter(i -> sample.distinctCount(i) < sample.rows().size()),
                candidatesByName.stream())
            .findFirst()
            .orElse(-1);
    // Any column that names more vital signs wins, unless at least half of its cells are empty.
    long bestCount = best < 0 ? 0 : countVitalSignNames(best);
    for (int i = 0; i < sample.headings().size(); i++) {
      long vitalSignCount =
          i == value || sample.heading(i).matches(UNIT) ? 0 : countVitalSignNames(i);
      if (vitalSignCount > bestCount
          && sample.cells(i).filter(String::isEmpty).count() * 2 < sample.rows().size()) {
        best = i;
        bestCount = vitalSignCount;
      }
    }
    return best;
  }

  /// Counts the different vital signs that a column's cells name. A column that mostly holds
  /// numbers or times names none.
  private long countVitalSignNames(int column) {
    return sample.mostCellsMatch(column, TableStart::isValue)
        ? 0
        : sample
            .cells(column)
            .distinct()
            .limit(MAX_LABELS)
            .flatMap(cell -> template.column(cell).stream())
            .distinct()
            .count();
  }

  /// Returns the columns that identify a person. If the template lists any, they are used; its
  /// value `Template.NONE` means that all rows belong to one person. Otherwise the columns are
  /// chosen by name. If no name indicates a person, the device columns are used instead.
  private List<Integer> findPersonColumns(int channel) {
    if (!template.person().isEmpty()) {
      return template.person().stream()
          .filter(name -> !name.equals(Template.NONE))
          .map(sample::indexOfColumn)
          .toList();
    }
    List<Integer> devices = findDeviceColumns();
    // A `room` column stands in for the person only if there is no device column.
    List<Integer> repeating =
        sample.columnsNamed(MAYBE_PERSON).stream()
            .filter(i ->
                i != channel
                    && sample.repeats(i)
                    && (devices.isEmpty() || !sample.heading(i).hasName("room")))
            .toList();
    // The first choice is a clear name such as `patient`. The second is `repeating`, the columns
    // with vaguer names whose values repeat. `ids`, the columns with names like `subject_study_id`,
    // replaces the second choice if it has a column that `repeating` lacks.
    List<Integer> ids = nonEmptyColumnsNamed(ID_OF_PERSON);
    return Stream.of(nonEmptyColumnsNamed(PERSON), repeating.containsAll(ids) ? repeating : ids)
        .filter(columns -> !columns.isEmpty())
        .findFirst()
        .orElse(devices);
  }

  /// Returns the columns that identify a device. Columns of long text are excluded: in a phone's
  /// export, the device column holds a description whose details change from row to row, so it
  /// can't serve as an ID.
  private List<Integer> findDeviceColumns() {
    return nonEmptyColumnsNamed(DEVICE).stream()
        .filter(i -> sample.mostCellsMatch(i, cell -> cell.length() <= LONGEST_LABEL))
        .toList();
  }

  private List<Integer> nonEmptyColumnsNamed(Pattern names) {
    return sample.columnsNamed(names).stream()
        .filter(i -> !sample.cells(i).allMatch(String::isEmpty))
        .toList();
  }

  private int firstColumnNamed(Pattern names) {
    return sample.columnsNamed(names).stream().findFirst().orElse(-1);
  }
}
