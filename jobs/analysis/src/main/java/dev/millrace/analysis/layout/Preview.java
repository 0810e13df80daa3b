package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.TimeParser;
import dev.millrace.analysis.clock.TimeReader;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Column;
import dev.millrace.base.Text;
import dev.millrace.tables.DateText;
import dev.millrace.tables.UnreadableTableException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shows how the first rows of a table of vital signs are interpreted, so that the user can check
/// the interpretation before running an analysis.
///
/// A table either has one column per vital sign (it is *wide*), or one row per measurement. In the
/// second form, one column (the *channel*) names what was measured, such as the heart rate. Each
/// such kind of measurement is an *item*.
///
/// @param times the times of the first rows, formatted as in the results; empty while it is unclear
///   how to read the table's times
/// @param entries the first columns, followed by the first items if the table has any
/// @param moreEntries the number of columns and items omitted from `entries`
/// @param failure the reason that the analysis will fail, if the first rows already show one
public record Preview(
    List<String> times,
    List<Entry> entries,
    int moreEntries,
    List<String> warnings,
    Optional<String> failure) {
  private static final int ROWS = 3;
  private static final int MAX_ENTRIES = 50;
  private static final int SHOWN_CHARS = 40;

  /// The preview of one column or item.
  ///
  /// @param cells the first non-empty cells
  /// @param meaning what the column or item is taken to be, such as `time` or a vital sign's name
  /// @param rules its unit, valid range and limits. Empty for a column that isn't analysed itself,
  ///   such as the time, the person or the name of the measurement
  public record Entry(String name, List<String> cells, String meaning, Optional<Column> rules) {}

  static Preview of(Layout layout) {
    Sample sample = layout.scan().sample();
    Header header = layout.header();
    Stream<Entry> columns =
        sample
            .columns()
            .mapToObj(i ->
                entry(
                    layout,
                    header.names().get(i),
                    sample.cells(i),
                    layout.fields().ofColumns().getOrDefault(i, List.of()),
                    role(header, i)));
    Stream<Entry> items =
        layout.fields().ofItems().entrySet().stream()
            .map(item ->
                entry(
                    layout,
                    item.getKey().name(),
                    sample.rows().stream()
                        .filter(row -> header.item(row).equals(item.getKey()))
                        .map(row -> row.get(header.value())),
                    item.getValue(),
                    ""));
    List<String> times =
        layout.timing().map(timing -> times(sample, header, timing)).orElse(List.of());
    return new Preview(
        times,
        Stream.concat(columns, items).limit(MAX_ENTRIES).toList(),
        Math.max(0, header.names().size() + layout.fields().ofItems().size() - MAX_ENTRIES),
        layout.warnings().stream().map(Warning::text).toList(),
        failure(layout, times));
  }

  /// Returns the reason that the analysis will fail, if that is already certain. Nothing is
  /// reported while the user still has to answer a question about the table's format.
  private static Optional<String> failure(Layout layout, List<String> times) {
    try {
      // Only a wide table shows all its vital signs in the header. In the other form, a sign may
      // first appear in a later row, so it is too early to check them.
      if (layout.questions().isEmpty() && layout.header().isWide()) {
        layout.requireAnalysable();
      }
    } catch (UnreadableTableException e) {
      return Optional.ofNullable(e.getMessage());
    }
    if (!layout.questions().isEmpty() || !times.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        layout.table().file()
            + ": none of its first rows has a valid time: choose the time column, or check the file");
  }

  /// Formats the first valid times. A table without dates has times in seconds, which get the
  /// suffix `s`.
  private static List<String> times(Sample sample, Header header, Timing timing) {
    var parser = new TimeParser(timing.clock());
    var reader = new TimeReader(sample.file(), timing.clock());
    return sample.rows().stream()
        .map(row ->
            reader.read(
                parser.parse(timing.columns().text(row)), header.seriesKey(row), /* line= */ 0))
        .filter(micros -> micros != DateText.NONE)
        .limit(ROWS)
        .map(micros -> reader.writer().write(micros) + (reader.writer().hasCalendar() ? "" : " s"))
        .toList();
  }

  /// Builds the preview of one column or item.
  ///
  /// @param fieldIndexes the *fields* (series of values to analyse) that are read from it, as
  ///   indexes into the layout's list of fields
  /// @param role the meaning to show if it has no fields
  private static Entry entry(
      Layout layout, String name, Stream<String> cells, List<Integer> fieldIndexes, String role) {
    List<Field> fields = fieldIndexes.stream().map(layout.fields().all()::get).toList();
    return new Entry(
        name,
        cells
            .filter(cell -> !cell.isEmpty())
            .limit(ROWS)
            .map(cell -> Text.printable(cell, SHOWN_CHARS))
            .toList(),
        fields.isEmpty()
            ? role
            : fields.stream().map(Preview::meaning).collect(Collectors.joining(", ")),
        fields.stream().map(Field::column).findFirst());
  }

  /// Describes a column that has no fields. The last possibility is a column that only tells
  /// measurements apart, which is shown as `device`.
  private static String role(Header header, int column) {
    if (header.time().columns().contains(column)) {
      return "time";
    }
    if (header.person().contains(column)) {
      return "person";
    }
    return column == header.channel()
        ? "name of the sign"
        : column == header.value() ? "value" : column == header.unit() ? "unit" : "device";
  }

  /// Describes a field. An ordinary field is shown by name only if it has rules: a valid range,
  /// limits, or a part in an early warning score.
  private static String meaning(Field field) {
    return switch (field.use()) {
      case VALUES, YES_OR_NO, FIRST_NUMBER ->
          field.hasRules()
              ? field.column().name()
              : field.column().numeric() ? "other numbers" : "text";
      case LEAD -> "lead of an ECG";
      case WAVE -> "wave";
      case MILLISECOND_INTERVALS, SECOND_INTERVALS -> "RR intervals";
      case ROW_NUMBER -> "number of the row";
    };
  }
}
