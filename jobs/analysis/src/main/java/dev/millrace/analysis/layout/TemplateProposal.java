package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.RowClock;
import dev.millrace.analysis.template.AncillaryColumns;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.DecimalMark;
import dev.millrace.tables.Dialect;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// An analysis template (the settings for reading and checking a recording) proposed from a file's
/// contents.
///
/// @param template the proposed template, which omits any settings that are ambiguous
/// @param questions the questions that the user must answer to determine those settings
/// @param preview present only if the file is a table whose columns were identified
public record TemplateProposal(
    Template template, List<FormatQuestion> questions, Optional<Preview> preview) {
  /// If a table has more columns than this, those without rules (limits or an early warning score)
  /// are omitted to keep the template small enough.
  private static final int MAX_COLUMNS = 256;

  /// Proposes a template by filling in the settings that `given` lacks from the file's detected
  /// layout.
  ///
  /// @throws UnreadableTableException when the file is not a table
  public static TemplateProposal of(Source file, Template given, Layout.Depth depth)
      throws IOException {
    try {
      Layout layout =
          Layout.detect(file.name(), OtherFormats.openTable(file, given), given, depth, () -> {});
      return new TemplateProposal(
          complete(layout), layout.questions(), Optional.of(Preview.of(layout)));
    } catch (AmbiguousFileException e) {
      return new TemplateProposal(given, e.questions(), Optional.empty());
    }
  }

  /// Builds a template that states everything that was detected. The decimal mark is left out if
  /// the user must still be asked about it. A *wide* table, which has one column per vital sign,
  /// gets a list of those columns. A table with one row per measurement instead gets the names of
  /// the columns that hold each measurement's name, value and unit.
  private static Template complete(Layout layout) {
    Template given = layout.template();
    Header header = layout.header();
    List<String> names = header.names();
    Dialect dialect = layout.table().dialect();
    DecimalMark decimal = layout.scan().scanner().decimal();
    // 1 is the template format's version. Unless `given` says how to handle duplicates, the first
    // row wins among those with the same person, time, channel and further detected key columns.
    return new Template(
        1,
        given.name(),
        Optional.of(
            new Dialect(
                dialect.separator(),
                decimal.question().isEmpty()
                    ? Optional.of(decimal.mark() == ',' ? "comma" : "point")
                    : Optional.empty(),
                given.dialect().flatMap(Dialect::encoding),
                dialect.sheet())),
        Optional.of(clock(layout)),
        header.isWide()
            ? Optional.empty()
            : Optional.of(
                new Template.Measurements(
                    Optional.of(names.get(header.channel())),
                    Optional.of(names.get(header.value())),
                    Optional.of(header.unit()).filter(i -> i >= 0).map(names::get))),
        header.person().isEmpty()
            ? given.person()
            : header.person().stream().map(names::get).toList(),
        header.isWide() ? columns(layout.fields().all()) : given.columns(),
        given.missing(),
        given
            .duplicates()
            .or(() ->
                Optional.of(
                    new Template.Duplicates(
                        header.key().stream().map(names::get).toList(),
                        Optional.of(Template.Conflict.FIRST)))),
        given.algorithm(),
        Optional.of(given.damageThreshold()),
        given.files(),
        given.units());
  }

  /// Returns the template's entries for a wide table. If a vital sign was recognized under a name
  /// that the template doesn't list, the file's name for it is added as an alias.
  private static List<Column> columns(List<Field> fields) {
    return fields.stream()
        .filter(field -> !needsLimits(field))
        .filter(field -> field.hasRules() || fields.size() <= MAX_COLUMNS)
        .map(field ->
            field.hasRules() && !field.listed()
                ? field.column().withAlias(field.source())
                : field.column())
        .toList();
  }

  /// Whether a field is a measurement without limits. Listing it would mean that the user has
  /// chosen to leave it unchecked.
  private static boolean needsLimits(Field field) {
    Column column = field.column();
    return !field.listed()
        && !field.hasRules()
        && column.numeric()
        && (field.use() == Field.Use.VALUES || field.use() == Field.Use.WAVE)
        && !AncillaryColumns.includes(
            column.name(), column.unit().orElse(""), field.use() == Field.Use.WAVE);
  }

  /// Returns the template's `clock` settings. These can name one time column, or a date column and
  /// a time column. A time that is split in another way, such as into year, month and day columns,
  /// can't be stated.
  private static Template.Timing clock(Layout layout) {
    Optional<Template.Timing> given = layout.template().clock();
    TimeColumns time = layout.header().time();
    List<String> names =
        !time.columns().isEmpty() && time.fitsClockSettings()
            ? time.columns().stream().map(layout.header().names()::get).toList()
            : List.of();
    return new Template.Timing(
        names.isEmpty() ? given.flatMap(Template.Timing::column) : Optional.of(names.getLast()),
        names.size() == 2 ? Optional.of(names.getFirst()) : Optional.empty(),
        layout
            .timing()
            .map(Timing::clock)
            .filter(clock -> clock.basis() == RowClock.Basis.TIMES)
            .map(RowClock::format),
        given.flatMap(Template.Timing::zone),
        given.flatMap(Template.Timing::rate));
  }
}
