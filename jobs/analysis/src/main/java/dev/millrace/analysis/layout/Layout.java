package dev.millrace.analysis.layout;

import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Age;
import dev.millrace.analysis.template.AncillaryColumns;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.OptionalSigns;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.base.ShellWords;
import dev.millrace.base.Text;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Table;
import dev.millrace.tables.TableStart;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// The detected structure of a table of vital signs: which columns hold the time, the person and
/// the measurements, and how to read them. It is determined before the first row is analysed, from
/// the file's contents and the template (the user's analysis settings). Plausible guesses become
/// warnings, and what can't be guessed becomes a `FormatQuestion`, a question for the user. Once
/// constructed, a layout may be read by any thread.
///
/// A table has either one column per vital sign (it is *wide*), or one row per measurement, such as
/// `10:00,HR,72`. In the second form, the kind of measurement (`HR`) is called an *item*. Each data
/// column or item becomes a *field*, or several: a blood pressure of `120/80` gives two.
///
/// Start reading at [#detect], and then the constructor.
public final class Layout {
  /// Above this sampling rate, a table is considered to contain waveforms.
  private static final double FASTEST_TREND_HERTZ = 10;

  /// Above this sampling rate, the analysis windows of a waveform would not fit in memory.
  private static final double FASTEST_WINDOWS_HERTZ = 1500;

  private static final int MAX_COLUMNS_IN_WARNING = 12;

  /// How far to keep reading a table while its layout is still undetermined.
  public enum Depth {
    /// Read only far enough to know which questions to ask the user. Columns that are empty so far
    /// count as numeric.
    QUESTIONS,
    /// Read until the types of all columns are known. A table with one row per measurement is read
    /// to the end, to find all its items (the kinds of measurement).
    COMPLETE
  }

  /// What has been read of the table. `sample()` has its first rows, and `scanner()` has statistics
  /// (a `ColumnProfile`) about the cells of each column or item.
  private final TableScan scan;

  private final List<FormatQuestion> questions = new ArrayList<>();
  private final List<Warning> warnings = new ArrayList<>();
  private final Optional<Timing> timing;
  private final Fields fields;
  private final boolean beatTimes;

  /// Finds the columns that might identify persons. Empty if the person column is already known.
  private final Optional<PersonColumnCandidates> columnCandidates;

  /// The columns that have the same label, such as `Bed 4`, in all of the first rows. The label
  /// might change later and turn out to identify persons. Maps each column's field index to its
  /// column index. See `checkPerson`.
  private final Map<Integer, Integer> constantLabels = new HashMap<>();

  private Layout(TableScan scan, Runnable checkCancelled) throws IOException {
    this.scan = scan;
    // Ask whether the decimal mark is a point or a comma, if the cells don't show it.
    scan.scanner().decimal().question().ifPresent(questions::add);
    this.columnCandidates =
        new ColumnRoles(scan.sample(), template()).isPersonColumnCertain(header())
            ? Optional.empty()
            : Optional.of(new PersonColumnCandidates(scan.sample(), template(), header()));
    this.timing = detectPersonsAndTiming();
    // The columns from which heartbeats can be derived can only be found once the timing is known.
    this.fields =
        decideFields(
            timing.isEmpty()
                ? Map.of()
                : new BeatSourceColumns(scan, timing.get(), warnings::add).find(checkCancelled));
    this.beatTimes =
        timing.isPresent()
            && new BeatSourceColumns(scan, timing.get(), warnings::add).rowsAreBeats();
    addDataWarnings();
    if (table().isFilledDown() && !header().person().isEmpty()) {
      String name = header().names().get(header().person().getFirst());
      warnings.add(
          Warning.inferred(
              name,
              name
                  + " is filled only in the first row of each block: a row without it counts for the person above"));
    }
    for (int column :
        columnCandidates.map(PersonColumnCandidates::constantLabelColumns).orElse(List.of())) {
      constantLabels.put(Objects.requireNonNull(fields.ofColumns().get(column)).getFirst(), column);
    }
  }

  /// Checks for a change of person between two rows at which the time jumps.
  ///
  /// @throws AmbiguousFileException if a column that might identify persons changes between the
  ///   rows
  public void checkPerson(Cells before, Cells after) {
    constantLabels.forEach((field, column) -> {
      Optional<Cells.Cell> earlier = before.find(field);
      if (earlier.isPresent()
          && after.find(field).filter(cell -> !cell.equals(earlier.get())).isPresent()) {
        throw columnCandidates.orElseThrow().newPersonQuestion(List.of(column));
      }
    });
  }

  /// Detects the layout from a table's first rows, reading further only while something is
  /// undetermined.
  ///
  /// @param written opens the rows as they are written in the file
  /// @param checkCancelled throws when the work is cancelled
  public static Layout detect(
      String file, Rows.Opener written, Template template, Depth depth, Runnable checkCancelled)
      throws IOException {
    var hints = new MonitorHints(template);
    // A flowsheet has a column for each time. Turn it into a table with a row for each time.
    Rows.Opener rows = Flowsheet.transposeIfFlowsheet(written, hints, checkCancelled);
    // Separate the header and data from the title, which is any text or device settings above them.
    TableStart start =
        TableStart.of(file, rows, hints, checkCancelled)
            .orAfterSettings(file, rows, hints, checkCancelled);
    Title title = Title.of(start);
    Table table = Table.of(file, rows, start.withLongerTitle(title.rows()), hints);
    try {
      return new Layout(
          TableScan.of(table, title, template, depth, checkCancelled), checkCancelled);
    } catch (Table.MoreColumns _) {
      // A second header further down adds columns, so scan again with all of them.
      return new Layout(
          TableScan.of(
              table.withAllColumns(checkCancelled), title, template, depth, checkCancelled),
          checkCancelled);
    }
  }

  /// Detects the layout again, using the columns of every header in the file. Call this after
  /// reading threw [Table.MoreColumns] because a later header added columns.
  public Layout withAllColumns(Runnable checkCancelled) throws IOException {
    return new Layout(
        TableScan.of(
            table().withAllColumns(checkCancelled),
            scan.title(),
            template(),
            Depth.COMPLETE,
            checkCancelled),
        checkCancelled);
  }

  /// Determines the persons and then the timing. The persons come first, because times are
  /// consecutive only within one person's rows.
  private Optional<Timing> detectPersonsAndTiming() {
    try {
      columnCandidates.ifPresent(PersonColumnCandidates::askIfAnyColumnMayIdentifyPersons);
      return Optional.of(Timing.of(scan, text -> warnings.add(Warning.other(text))));
    } catch (AmbiguousFileException open) {
      questions.addAll(open.questions());
      return Optional.empty();
    }
  }

  /// Decides what each column contains, apart from those with a role such as time or person. In a
  /// table with one row per measurement, it does the same for each kind of measurement.
  ///
  /// @param beatSourceUses the columns from which heartbeats are derived, by column index. Each is
  ///   an ECG lead, or holds RR intervals (the times between heartbeats)
  private Fields decideFields(Map<Integer, Field.Use> beatSourceUses) {
    var signResolver = new VitalSignResolver(template(), warnings::add);
    var builder = new Fields.Builder();
    Sample sample = scan.sample();
    boolean waves =
        beatSourceUses.containsValue(Field.Use.LEAD) || samplingRateHertz() > FASTEST_WINDOWS_HERTZ;
    for (int column : header().unassignedColumns()) {
      Heading heading = sample.heading(column);
      ColumnProfile profile = scan.scanner().column(column);
      List<Field> found;
      if (!scan.measurementColumns().contains(column)) {
        // A column that isn't a measurement, such as an ID, is kept as text.
        boolean isRowNumber =
            (ColumnRoles.isIdentifier(heading) || heading.hasGenericName())
                && !sample.repeats(column);
        found =
            List.of(
                Field.plain(
                    heading,
                    Column.Type.TEXT,
                    isRowNumber ? Field.Use.ROW_NUMBER : Field.Use.VALUES));
      } else if (beatSourceUses.containsKey(column)) {
        // A source of heartbeats is matched to a vital sign only if the template lists its name.
        Field field =
            template().findByNameOrAlias(heading.name()).isPresent()
                ? signResolver.of(heading, profile, Optional.empty()).getFirst()
                : Field.plain(heading, Column.Type.NUMBER, Field.Use.VALUES);
        found = List.of(field.usedAs(beatSourceUses.get(column)));
      } else {
        // Match the column to a vital sign, unless its name misleads: `RESP` may be a waveform, and
        // `PR` next to `QRS` is a duration, not a pulse rate. In a table of waveforms, a numeric
        // field is a waveform too unless it has rules: a valid range, thresholds, or a part in the
        // NEWS2 early warning score.
        found =
            (isWave(column) || scan.isHomonym(column)
                    ? List.of(Field.plain(heading, Column.Type.NUMBER, Field.Use.VALUES))
                    : signResolver.of(heading, profile, scan.fileNameHint(column)))
                .stream()
                    .map(field ->
                        waves && field.column().numeric() && !field.hasRules()
                            ? field.usedAs(Field.Use.WAVE)
                            : field)
                    .toList();
      }
      builder.addColumn(column, found, profile);
    }
    scan.scanner()
        .items()
        .forEach((item, profile) -> {
          if (!Column.normalizeName(item.name()).isEmpty()) {
            builder.addItem(
                item,
                signResolver.of(
                    Heading.of(item.name()).withUnit(item.unit()), profile, Optional.empty()),
                profile);
          }
        });
    return builder.build();
  }

  /// Whether a column with a name such as RESP or PULSE holds a waveform instead of a rate per
  /// minute. This requires a high sampling rate, and that neither the name nor the unit indicates a
  /// rate. In addition, the values must either change frequently with no empty cells, or be mostly
  /// below 3, which is too small for a rate.
  private boolean isWave(int column) {
    Heading heading = scan.sample().heading(column);
    NameWords words = NameWords.of(scan.bestName(column));
    ColumnProfile profile = scan.scanner().column(column);
    return samplingRateHertz() > FASTEST_TREND_HERTZ
        && words.has(NameWords.Term.BREATH, NameWords.Term.PULSE, NameWords.Term.HEART_RATE)
        && !words.has(NameWords.Term.RATE, NameWords.Term.BPM, NameWords.Term.SATURATION)
        && !heading.unit().flatMap(Units::canonical).equals(Optional.of("/min"))
        && ((profile.changesFrequently() && scan.sample().cells(column).noneMatch(String::isEmpty))
            || profile.mostValuesMatch(value -> value < 3));
  }

  private static Warning offScaleWarning(String column) {
    Optional<String> sign = OptionalSigns.suggestedFor(column);
    return Warning.other(
        "%s was not checked, because it mostly reads LO or HI: add --answer %s (%s)"
            .formatted(
                column,
                ShellWords.quoted("columns." + column + "=" + sign.orElse(Template.NONE)),
                sign.isPresent() ? "use the built-in limits" : "leave it unchecked"));
  }

  /// Warns about ragged rows, uneven times, and fields whose values won't be checked. In the
  /// messages, "figures" are statistics.
  private void addDataWarnings() {
    if (table().hasShortRows()) {
      warnings.add(
          Warning.other(
              "most rows have fewer cells than the header: their last columns count as empty"));
    }
    if (table().hasUnnamedCells()) {
      warnings.add(
          Warning.other(
              "most rows have more cells than the header has names: the names count from the left, and the other cells are columns without names"));
    }
    if (hasWaveformRate() && !timing.orElseThrow().sampling().steady()) {
      warnings.add(
          Warning.other(
              "the times are uneven, so the samples count as evenly spaced at %s per second: if you know the rate, add --answer clock.column=none and clock.rate=NUMBER"
                  .formatted(Math.round(samplingRateHertz()))));
    }
    // Look at the fields that the template doesn't list, and that have no rules. The numeric ones
    // are collected for a single warning, except in a table of waveforms. A text field gets its own
    // warning if its cells or its name suggest that it is meant to hold numbers.
    Set<String> unchecked = new LinkedHashSet<>();
    BiConsumer<List<Integer>, ColumnProfile> inspectField =
        (fieldIndexes, profile) -> {
          Field field = fields.all().get(fieldIndexes.getFirst());
          if (field.use() == Field.Use.VALUES && !field.listed() && !field.hasRules()) {
            NameWords words = NameWords.of(field.source());
            if (field.column().numeric()
                && profile.hasNumbers()
                && timing.isPresent()
                && !hasWaveformRate()) {
              unchecked.add(field.column().name());
            } else if (!field.column().numeric()
                && profile.hasOnlyOffScaleText()
                && !AncillaryColumns.includes(field.source(), "", /* waveform= */ false)) {
              warnings.add(offScaleWarning(field.column().name()));
            } else if (!field.column().numeric()
                && !Age.isStatedBy(field.source())
                && (profile.hasNumbers()
                    || profile.hasLists()
                    || words.vitalSign().isPresent()
                    || words.mayMeanRrIntervals())) {
              warnings.add(
                  Warning.other(
                      field.source()
                          + " has no figures, because most of its cells are not one number"));
            }
          }
        };
    scan.measurementColumns()
        .forEach(column ->
            inspectField.accept(
                Objects.requireNonNull(fields.ofColumns().get(column)),
                scan.scanner().column(column)));
    fields
        .ofItems()
        .forEach((item, fieldIndexes) ->
            inspectField.accept(
                fieldIndexes, Objects.requireNonNull(scan.scanner().items().get(item))));
    if (!unchecked.isEmpty()) {
      warnings.add(
          new Warning(
              Warning.NO_RULES,
              "the template has no rules for %s, so no value is dropped there, and none counts for NEWS2: --answer columns.NAME=SIGN says which sign a column is%s"
                  .formatted(
                      Text.abridged(unchecked, MAX_COLUMNS_IN_WARNING),
                      scan.numericColumns().stream().anyMatch(this::mayHaveIntervals)
                          ? ", and columns.NAME=beats that it has the intervals between heartbeats"
                          : ""),
              Map.of("columns", Integer.toString(unchecked.size()))));
    }
  }

  /// Whether an unrecognized column could hold RR intervals, judging by its values and by rows that
  /// are frequent enough to be heartbeats (0.3 per second is 18 per minute).
  private boolean mayHaveIntervals(int column) {
    Field field =
        fields.all().get(Objects.requireNonNull(fields.ofColumns().get(column)).getFirst());
    return field.use() == Field.Use.VALUES
        && !field.hasRules()
        && !scan.isNamedAsRrIntervals(column)
        && samplingRateHertz() > 0.3
        && scan.intervalUnit(column).isPresent();
  }

  /// Throws an exception if the table can't be analysed: questions are unanswered, a required
  /// column is missing, or no column is numeric.
  public void requireAnalysable() {
    if (!questions.isEmpty()) {
      throw new AmbiguousFileException(scan.file(), questions);
    }
    for (Column column : template().columns()) {
      if (column.required().orElse(false)
          && fields.indexesWhere(field -> field.column().name().equals(column.name())).length
              == 0) {
        throw Sample.missingColumnError(scan.file(), column.name());
      }
    }
    if (!scan.sample().rows().isEmpty()
        && !beatTimes
        && fields.indexesWhere(field -> field.column().numeric()).length == 0) {
      throw new UnreadableTableException(
          scan.file(),
          "no column has numbers",
          "check the file, or give the columns in a template");
    }
  }

  /// Returns the number of rows per second. Returns 0 if the timing is unknown, or if the table has
  /// one row per measurement.
  private double samplingRateHertz() {
    return timing.isPresent() && header().isWide() ? timing.get().sampling().perSecond() : 0;
  }

  /// Whether the sampling rate is high enough for waveforms, whose timestamps may be rounded.
  public boolean hasWaveformRate() {
    return samplingRateHertz() >= EcgAnalysis.MIN_HERTZ;
  }

  /// Whether each row has only the time of a heartbeat, and perhaps its label.
  public boolean hasBeatTimes() {
    return beatTimes;
  }

  TableScan scan() {
    return scan;
  }

  public Table table() {
    return scan.table();
  }

  public Template template() {
    return scan.template();
  }

  public Header header() {
    return scan.header();
  }

  /// Returns the timing of the rows, or empty if the user must first answer a question about the
  /// persons or the clock.
  public Optional<Timing> timing() {
    return timing;
  }

  public Fields fields() {
    return fields;
  }

  List<FormatQuestion> questions() {
    return List.copyOf(questions);
  }

  /// Warnings about the assumptions that were made, and about columns that get no statistics.
  public List<Warning> warnings() {
    return List.copyOf(warnings);
  }
}
