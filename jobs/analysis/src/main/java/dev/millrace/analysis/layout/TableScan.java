package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.OptionalSigns;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.Table;
import dev.millrace.tables.TimeFormat;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Everything that was read from a table of vital signs in order to decide what its columns mean.
///
/// @param template the analysis settings, which list the known vital signs
/// @param title the metadata in the lines above the header, such as a sampling rate
/// @param sample the column headings and the first rows
/// @param header says which columns hold the time and the person
/// @param scanner holds statistics about the cells of each remaining column
/// @param measurementColumns the columns that hold measurements, if the table is *wide* (it has one
///   column per vital sign). Empty if the table instead has one row per measurement
record TableScan(
    Table table,
    Template template,
    Title title,
    Sample sample,
    Header header,
    TableScanner scanner,
    List<Integer> measurementColumns) {
  /// [#fileNameHint] applies only to tables with fewer measurement columns than this.
  private static final int MAX_COLUMNS_WITH_HINT = 20;

  /// The number of lines that are always scanned, even if the columns' meanings are clear sooner.
  private static final int MIN_LINES = 2000;

  /// Maps an abbreviation to the names of other columns that change its meaning. See `isHomonym`.
  private static final Map<String, Pattern> HOMONYMS =
      Map.of("hf", Pattern.compile("lf"), "pr", Pattern.compile("qrs.*|qtc?"));

  /// Samples and scans a table.
  ///
  /// @param depth how far to keep reading while the meaning of a column is still undetermined
  static TableScan of(
      Table table, Title title, Template template, Layout.Depth depth, Runnable cancellationCheck)
      throws IOException {
    Sample sample = Sample.of(table, title.headings(table), cancellationCheck);
    Header header = new ColumnRoles(sample, template).header();
    if (sample.namesEachBlockOnce(header.person())) {
      table = table.filledDown(header.person());
      sample = Sample.of(table, sample.headings(), cancellationCheck);
      header = new ColumnRoles(sample, template).header();
    }
    return of(table, template, title, sample, header, depth, cancellationCheck);
  }

  private static TableScan of(
      Table table,
      Template template,
      Title title,
      Sample sample,
      Header header,
      Layout.Depth depth,
      Runnable cancellationCheck)
      throws IOException {
    var scanner = new TableScanner(table, header, template);
    scanner.read(table.start().lastLine() + MIN_LINES, depth, cancellationCheck);
    List<Integer> unassignedColumns = header.unassignedColumns();
    // The measurement columns are chosen from the unassigned columns, which have no role such as
    // time or person. Columns that count elapsed time are always left out. Auxiliary columns, such
    // as IDs, are left out too, with two exceptions: the table's only unassigned column, and a
    // column that the template lists as numeric.
    return new TableScan(
        table,
        template,
        title,
        sample,
        header,
        scanner,
        unassignedColumns.stream()
            .filter(i ->
                header.isWide()
                    && !TimeColumns.countsElapsedTime(sample, i)
                    && (unassignedColumns.size() == 1
                        || template
                            .findByNameOrAlias(header.names().get(i))
                            .filter(Column::numeric)
                            .isPresent()
                        || !isAuxiliary(sample, i)))
            .toList());
  }

  /// Whether a column holds bookkeeping data rather than measurements. That is the case for:
  /// - an ID column;
  /// - a column whose name mentions a time or date, and whose values rise;
  /// - a column with a generic name, such as `value` or `ch1`, that either comes first and counts
  ///   1, 2, 3, or starts above a million and rises, as Unix timestamps do.
  private static boolean isAuxiliary(Sample sample, int column) {
    Heading heading = sample.heading(column);
    // A column "rises" if over 95% of its values are at least as large as the previous one.
    boolean rises = sample.shareOfSteps(column, step -> step >= 0) > 0.95;
    return ColumnRoles.isIdentifier(heading)
        || (rises && heading.words().has(NameWords.Term.TIME, NameWords.Term.DATE))
        || (heading.hasGenericName()
            && ((column == 0 && sample.isRowCounter(column))
                || (rises && sample.numbers(column)[0] > 1e6)));
  }

  String file() {
    return table.file();
  }

  /// Returns the file's name, without its extensions, as a hint for a column that is the only
  /// numeric one and has an uninformative name. For example, the column `value` in `spo2.csv.gz`
  /// gets the hint `spo2`.
  Optional<String> fileNameHint(int column) {
    return measurementColumns.size() < MAX_COLUMNS_WITH_HINT
            && sample.heading(column).hasGenericName()
            && numericColumns().equals(List.of(column))
        ? Optional.of(file().replaceFirst("(?:\\.\\w{2,4}){1,2}$", ""))
        : Optional.empty();
  }

  /// The measured columns that have numbers.
  List<Integer> numericColumns() {
    return measurementColumns.stream().filter(i -> scanner.column(i).hasNumbers()).toList();
  }

  /// Returns the column's name, or the file name if that is more informative.
  String bestName(int column) {
    return fileNameHint(column).orElse(sample.heading(column).name());
  }

  /// Whether the table's other columns show that an abbreviation does not mean the vital sign that
  /// it usually does. `HF` and `PR` usually mean the heart or pulse rate. However, `HF` in a table
  /// with `LF` is a frequency band, and `PR` in a table with `QRS` or `QT` is an ECG interval.
  boolean isHomonym(int column) {
    Pattern neighbour = HOMONYMS.get(Column.normalizeName(sample.heading(column).written()));
    return neighbour != null && !sample.columnsNamed(neighbour).isEmpty();
  }

  /// Returns the time unit of a column if its values could be RR intervals (the times between
  /// heartbeats). Most values must lie between 0.25 and 2 seconds, and the heading must not state a
  /// known unit other than a unit of time.
  Optional<TimeFormat> intervalUnit(int column) {
    ColumnProfile profile = scanner.column(column);
    Optional<String> unit = sample.heading(column).unit().flatMap(Units::canonical);
    if (unit.isPresent() && unit.flatMap(Units::ofTime).isEmpty()) {
      return Optional.empty();
    }
    if (profile.mostlyBetween(250, 2000)) {
      return Optional.of(TimeFormat.MILLISECONDS);
    }
    return profile.mostlyBetween(0.25, 2) ? Optional.of(TimeFormat.SECONDS) : Optional.empty();
  }

  /// Returns the columns that could contain RR intervals, starting with those whose names say so.
  /// Besides having plausible values, a column must be named as RR intervals, have a generic name
  /// and more than one distinct value, or be the table's only measurement column.
  List<Integer> rrIntervalCandidates() {
    return numericColumns().stream()
        .filter(i ->
            intervalUnit(i).isPresent()
                && (isNamedAsRrIntervals(i)
                    || (sample.heading(i).hasGenericName()
                        && scanner.column(i).values().distinct().count() > 1)
                    || measurementColumns.size() == 1))
        .sorted(Comparator.comparing(i -> !isNamedAsRrIntervals(i)))
        .toList();
  }

  /// Whether a column's name says that it holds RR intervals. The template's names and aliases for
  /// such a column are tried first. Otherwise the words of the [#fileNameHint] decide, if there is
  /// one, or else the words of the heading.
  boolean isNamedAsRrIntervals(int column) {
    Heading heading = sample.heading(column);
    if (template
        .findByNameOrAlias(heading.written())
        .or(() -> template.findByNameOrAlias(heading.name()))
        .filter(listed -> listed.name().equals(OptionalSigns.INTERVALS))
        .isPresent()) {
      return true;
    }
    return fileNameHint(column)
        .map(name -> NameWords.of(name).has(NameWords.Term.RR, NameWords.Term.BEAT_INTERVAL))
        .orElseGet(() -> heading.words().mayMeanRrIntervals());
  }
}
