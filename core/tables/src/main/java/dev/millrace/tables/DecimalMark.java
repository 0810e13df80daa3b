package dev.millrace.tables;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Infers whether a table uses a decimal point or a decimal comma, and raises a question for the
/// user when the numbers are ambiguous. Not thread-safe.
///
/// For example, in a file separated by semicolons, `1.250` proves nothing, because the point may be
/// a thousands separator. If the file also contains `36,6`, the decimal mark is the comma. If no
/// other number has a mark, [#question] returns a question. It also does so when each mark appears
/// in more than a fifth of the unambiguous decimal numbers.
public final class DecimalMark {
  private static final Pattern MAY_BE_GROUPED = Pattern.compile("-?[1-9]\\d{0,2}[.,]\\d{3}");
  private static final Pattern TWO_WHOLE_NUMBERS = Pattern.compile("(?:^|,)-?\\d+,\\d+(?:,|$)");
  private static final FormatQuestion.Choice POINT =
      new FormatQuestion.Choice("point", "decimals follow a point");
  private static final FormatQuestion.Choice COMMA =
      new FormatQuestion.Choice("comma", "decimals follow a comma");

  private final Dialect dialect;
  private final Occurrences points = new Occurrences();
  private final Occurrences commas = new Occurrences();
  private final Occurrences maybeThousands = new Occurrences();
  private final Occurrences splitNumbers = new Occurrences();
  private long rows;

  public DecimalMark(Dialect dialect) {
    this.dialect = dialect;
  }

  /// Counts a row, and notes whether it has too many cells because a decimal comma may have split a
  /// number in two.
  public void addRow(Table.Row row) {
    rows++;
    String text = row.line().text();
    if (row.tooLong() && TWO_WHOLE_NUMBERS.matcher(text.replace(" ", "")).find()) {
      splitNumbers.add(row.line().number(), text);
    }
  }

  /// Counts a cell that is a number with either mark. A number such as `1.250` or `1,250` is
  /// counted as unclear if its mark is the unusual one for the file, because that mark may group
  /// thousands. The usual decimal mark is the comma in a file separated by semicolons, and the
  /// point in any other file.
  public void addNumber(long line, String number) {
    boolean comma = number.indexOf(',') >= 0;
    if (comma || number.indexOf('.') >= 0) {
      boolean unclear =
          comma != dialect.separatedBy(";") && MAY_BE_GROUPED.matcher(number).matches();
      (unclear ? maybeThousands : comma ? commas : points).add(line, number);
    }
  }

  /// Whether enough rows have been seen to decide.
  public boolean settled() {
    return dialect.decimal().isPresent()
        || dialect.separatedBy(",")
        || points.count() + commas.count() > 0;
  }

  /// The decimal mark, or the likelier one if there is an open question ([#question]).
  public char mark() {
    return dialect.decimal().map("comma"::equals).orElse(commas.count() > points.count())
        ? ','
        : '.';
  }

  /// Returns a question for the user if the decimal mark is unclear.
  ///
  /// Besides the cases in the class comment, this happens in a comma-separated file whose numbers
  /// seem to have decimal commas. Such numbers may be inside quoted cells. If they aren't quoted,
  /// each is split into two cells, so the question is also raised if more than 5% of the rows have
  /// such extra cells.
  public Optional<FormatQuestion> question() {
    long unambiguousCount = points.count() + commas.count();
    if (dialect.decimal().isPresent()) {
      return Optional.empty();
    }
    if (dialect.separatedBy(",") && points.count() == 0 && splitNumbers.count() * 20 > rows) {
      return ask(
          "%s, more cells than the header: commas seem to be both the separator and the decimal mark. Save the file with semicolons, or else"
              .formatted(splitNumbers.describeFirst()),
          new FormatQuestion.Choice(
              "point",
              splitNumbers.count() * 2 > rows
                  ? "the further cells are columns without names"
                  : "such rows are damaged, and are rejected"));
    }
    if (Math.min(points.count(), commas.count()) * 5 > unambiguousCount) {
      return ask(
          points.describeFirst()
              + " and "
              + commas.describeFirst()
              + ": the decimal mark is not clear",
          POINT,
          COMMA);
    }
    if (dialect.separatedBy(",") && commas.count() > points.count()) {
      return ask(
          commas.describeFirst() + ": the comma is the separator, and may be the decimal mark too",
          COMMA,
          POINT);
    }
    return unambiguousCount == 0 && maybeThousands.count() > 0
        ? ask(
            maybeThousands.describeFirst()
                + ": its mark may be a decimal mark or may group thousands",
            POINT,
            COMMA)
        : Optional.empty();
  }

  private static Optional<FormatQuestion> ask(String question, FormatQuestion.Choice... choices) {
    return Optional.of(new FormatQuestion("dialect.decimal", question, List.of(choices)));
  }
}
