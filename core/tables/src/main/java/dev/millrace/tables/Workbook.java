package dev.millrace.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.jspecify.annotations.Nullable;

/// Reads one sheet of an xlsx file. A formula cell yields its saved value, or the formula's text if
/// the writing program didn't compute it.
final class Workbook implements Rows.Opener {
  /// The limit on the file size, which is needed because the xlsx library keeps the file and its
  /// shared strings in memory.
  private static final int MAX_BYTES = 32 << 20;

  private static final long MAX_SHEET_BYTES = 2L << 30;

  /// One more than a table may have, so that a sheet that is too wide is rejected, not cut short.
  private static final int MAX_CELLS = Table.MAX_COLUMNS + 1;

  private static final int DAY_MILLIS = 86_400_000;

  /// Excel shows at most 15 significant digits.
  private static final MathContext SHOWN_DIGITS = new MathContext(15);

  /// Excel stores both dates and durations as a number of days. A number below this is treated as a
  /// duration, unless its format shows only a date.
  private static final int LONGEST_DURATION_DAYS = 1000;

  /// Matches the parts of a cell format that say nothing about the number's meaning: quoted text,
  /// bracketed codes such as `[Red]` (but not elapsed times such as `[h]`), and escaped or padding
  /// characters.
  private static final Pattern LITERALS =
      Pattern.compile("\"[^\"]*\"|\\[(?![hms]+])[^]]*]|[\\\\_].");

  /// Matches the attribute with which a program that doesn't compute formulas asks Excel to compute
  /// them on opening the file.
  private static final Pattern RECALCULATE = Pattern.compile("fullCalcOnLoad=[\"'](?:1|true)");

  private final String file;
  private final boolean formulasNotComputed;
  private final byte[] content;
  private final Optional<String> decimalMark;
  private final Optional<String> sheet;

  private Workbook(
      String file, byte[] content, Optional<String> decimalMark, Optional<String> sheet) {
    this.file = file;
    this.content =
        withParseErrors(() -> {
          checkUnpackedSize(content);
          // The library rejects cells that hold ISO 8601 dates, so turn them into text cells.
          return IsoDateCells.asTexts(content);
        });
    this.formulasNotComputed = withParseErrors(() -> asksToRecalculate(content));
    this.decimalMark = decimalMark;
    this.sheet = sheet;
  }

  /// @param decimalMark `point` or `comma` if the user chose one. It is only passed on in `dialect`
  /// @param sheet the name of the sheet to read, or empty to find it automatically
  static Workbook of(Source file, Optional<String> decimalMark, Optional<String> sheet) {
    if (file.sizeBytes() > MAX_BYTES) {
      throw tooLarge(file.name());
    }
    return new Workbook(file.name(), file.bytes(0, MAX_BYTES), decimalMark, sheet);
  }

  private static UnreadableTableException tooLarge(String file) {
    return new UnreadableTableException(
        file, "a workbook, and its texts, may have 32 MiB", "save it as CSV");
  }

  @Override
  public Dialect dialect() {
    return new Dialect(
        /* separator= */ Optional.empty(), decimalMark, /* encoding= */ Optional.empty(), sheet);
  }

  @Override
  public Rows open() {
    // The first option reads the cell formats. The second turns an unparsable cell into an error
    // cell instead of an exception.
    ReadableWorkbook book =
        withParseErrors(() ->
            new ReadableWorkbook(
                new ByteArrayInputStream(content), new ReadingOptions(true, true)));
    Iterator<Row> rows = withParseErrors(() -> chooseSheet(book).openStream().iterator());
    return new Rows() {
      private int width;

      @Override
      public @Nullable Line next() {
        return withParseErrors(rows::hasNext) ? withParseErrors(() -> line(rows.next())) : null;
      }

      // An xlsx file omits the empty cells at the end of a row, so pad each row to the widest so
      // far.
      private Line line(Row row) {
        width = Math.clamp(row.getCellCount(), width, MAX_CELLS);
        List<String> cells = new ArrayList<>();
        for (int i = 0; i < width; i++) {
          cells.add(row.getOptionalCell(i).map(Workbook.this::valueOrFormula).orElse(""));
        }
        return new Line(row.getRowNum(), cells, String.join(",", cells));
      }

      @Override
      public void close() throws IOException {
        book.close();
      }
    };
  }

  private static boolean asksToRecalculate(byte[] workbook) throws IOException {
    try (var zip = ZipFile.builder().setByteArray(workbook).get()) {
      var entry = zip.getEntry("xl/workbook.xml");
      if (entry == null) {
        return false;
      }
      try (InputStream in = zip.getInputStream(entry)) {
        return RECALCULATE.matcher(new String(in.readNBytes(MAX_BYTES), UTF_8)).find();
      }
    }
  }

  /// Returns a cell's value, or its formula if that was never computed.
  ///
  /// Programs that don't compute formulas save a placeholder as the value: openpyxl saves an empty
  /// string, and XlsxWriter saves 0. Both could also be real results, so they count as placeholders
  /// only if the workbook asks to be recalculated.
  private String valueOrFormula(Cell cell) {
    if (cell.getFormula() == null) {
      return text(cell);
    }
    String saved = cell.getRawValue();
    return saved == null || (formulasNotComputed && saved.matches("0?"))
        ? "=" + cell.getFormula()
        : text(cell);
  }

  /// Rejects a workbook that could exhaust the library's memory: one with an archive entry that
  /// unpacks to more than its declared size or its limit, or with an impossible cell address.
  private void checkUnpackedSize(byte[] workbook) throws IOException {
    try (var zip = ZipFile.builder().setByteArray(workbook).get()) {
      for (var entry : Collections.list(zip.getEntries())) {
        long maxBytes = IsoDateCells.isSheet(entry.getName()) ? MAX_SHEET_BYTES : MAX_BYTES;
        try (InputStream in = zip.getInputStream(entry)) {
          // Skip as much as the entry may contain. Any byte after that is one too many.
          in.skipNBytes(Math.min(entry.getSize(), maxBytes));
          if (in.read() >= 0) {
            throw tooLarge(file);
          }
        }
        try (InputStream in = zip.getInputStream(entry)) {
          if (WorkbookHead.hasInvalidCellAddress(in)) {
            throw new IOException("a cell is beyond the last column");
          }
        }
      }
    }
  }

  /// Returns the configured sheet, or else the only sheet with at least two rows. If several
  /// qualify, it throws `AmbiguousFileException`, which asks the user to choose.
  private Sheet chooseSheet(ReadableWorkbook book) throws IOException {
    List<Sheet> candidates = new ArrayList<>();
    for (Sheet one : book.getSheets().toList()) {
      try (Stream<Row> rows = one.openStream()) {
        if (sheet.isPresent() ? sheet.get().equals(one.getName()) : rows.limit(2).count() == 2) {
          candidates.add(one);
        }
      }
    }
    if (candidates.isEmpty()) {
      throw new UnreadableTableException(
          file,
          sheet.map(name -> "no sheet '" + name + "'").orElse("no sheet has rows"),
          "check the file");
    }
    if (candidates.size() > 1) {
      List<FormatQuestion.Choice> choices =
          candidates.stream()
              .map(one -> new FormatQuestion.Choice(one.getName(), "this sheet"))
              .toList();
      throw new AmbiguousFileException(
          file,
          new FormatQuestion(
              "dialect.sheet", "several sheets have rows, and one is analysed", choices));
    }
    return candidates.getFirst();
  }

  /// Returns a cell as text. A number's cell format decides whether it is written as a percentage,
  /// a duration or time of day, a date, or a plain number.
  static String text(Cell cell) {
    if (!(cell.getValue() instanceof BigDecimal number)) {
      return Rows.trim(cell.getText());
    }
    double value = number.doubleValue();
    int id = Objects.requireNonNullElse(cell.getDataFormatId(), 0);
    String format =
        LITERALS.matcher(Objects.requireNonNullElse(cell.getDataFormatString(), "")).replaceAll("");
    // ECMA-376, part 1, 18.8.30 lists the built-in format ids: 9 and 10 are percentages, 14 to 17
    // are dates, and 18 to 22 and 45 to 47 include a time.
    if (id == 9 || id == 10 || format.contains("%")) {
      return CsvWriter.plain(number.movePointRight(2).round(SHOWN_DIGITS).doubleValue()) + "%";
    }
    // It is a plain number if it is negative, or if its format is not a date or time. A custom date
    // or time format has a code for years, days, hours or seconds.
    if (value < 0
        || !((id >= 14 && id <= 22)
            || (id >= 45 && id <= 47)
            || format.matches("(?i).*[ydhs].*"))) {
      return CsvWriter.plain(value);
    }
    // The value counts days. A custom format with a year but no hours shows only a date.
    boolean showsOnlyDay = (id >= 14 && id <= 17) || format.matches("(?i)[^h]*y[^h]*");
    // A small value is a duration or a time of day: 1.5 becomes `1 d 12:00:00`. With a date-only
    // format, that applies only below 1, where the value has no date part.
    if (value < (showsOnlyDay ? 1 : LONGEST_DURATION_DAYS)) {
      Duration elapsed = Duration.ofMillis(Math.round(value * DAY_MILLIS));
      String time = DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(elapsed));
      return elapsed.toDays() == 0 ? time : elapsed.toDays() + " d " + time;
    }
    LocalDateTime time = cell.asDate();
    return time.toLocalTime().equals(LocalTime.MIDNIGHT)
        ? time.toLocalDate().toString()
        : time.toString();
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  /// Runs a call to the xlsx library, which reports a damaged file with exceptions of many types,
  /// and converts those to one error for the user.
  private <T> T withParseErrors(Step<T> step) {
    try {
      return step.run();
    } catch (UnreadableTableException | AmbiguousFileException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new UnreadableTableException(
          file, "not a readable xlsx workbook", "save it again, or as CSV");
    }
  }
}
