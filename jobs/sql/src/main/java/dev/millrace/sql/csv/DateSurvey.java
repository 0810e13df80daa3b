package dev.millrace.sql.csv;

import dev.millrace.base.Clock;
import dev.millrace.base.ShellWords;
import dev.millrace.base.Text;
import dev.millrace.model.KeyPaths;
import dev.millrace.sql.Answers;
import dev.millrace.sql.Answers.Question;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.DateOrder;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Occurrences;
import dev.millrace.tables.TimeFormat;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Infers the order and the century of the dates in one column of one file. Call [#add] for each
/// date, and then [#decide]. Not thread-safe.
final class DateSurvey {
  private static final Pattern BIRTH =
      Pattern.compile(
          "(?iu)birth|born|dob(?![a-z])|d\\.o\\.b|geb(?:urt|oren|\\.|_|dat|$)|naiss|nacim|nasc");

  /// The outcome of the survey.
  sealed interface Decision {}

  record Decided(DateFormat format, boolean needsNoConversion, List<String> notes)
      implements Decision {}

  record Undecided(String question, String answers) implements Decision {}

  /// A cell whose year may have two digits.
  private record ShortYear(int year, long line, String cell) {}

  private final AnsweredFile file;
  private final String column;
  private final Optional<TimeFormat> answeredOrder;
  private final DateOrder order = new DateOrder();

  /// Whether every date is valid in the order that the user has specified.
  private boolean answerFits = true;

  private boolean allDatesAreIso = true;
  private boolean hasTwoDigitYears;

  // The cell with the latest year after 2000, if the year comes first and if it comes last.
  private @Nullable ShortYear latestIfYearIsFirst;
  private @Nullable ShortYear latestIfYearIsLast;

  DateSurvey(AnsweredFile file, String column) {
    this.file = file;
    this.column = column;
    this.answeredOrder = file.answer(Question.DATES, column).flatMap(TimeFormat::of);
  }

  void add(long line, String cell, DateText date) {
    order.add(line, cell, date);
    allDatesAreIso = allDatesAreIso && Cells.isIso(cell);
    if (answeredOrder.isPresent() && date.epochMicrosIn(answeredOrder.get()) == DateText.NONE) {
      answerFits = false;
    }
    if (Collections.max(date.numbers()) < 100 && !Cells.isIso(cell)) {
      hasTwoDigitYears = true;
      int first = date.numbers().getFirst();
      int last = date.numbers().getLast();
      // A date that shows its own order has its year in the same place under either assumption.
      Optional<Integer> known =
          date.fixedOrder().map(it -> it == TimeFormat.YEAR_FIRST ? first : last);
      latestIfYearIsFirst = later(latestIfYearIsFirst, known.orElse(first), line, cell);
      latestIfYearIsLast = later(latestIfYearIsLast, known.orElse(last), line, cell);
    }
  }

  private static @Nullable ShortYear later(
      @Nullable ShortYear latest, int twoDigits, long line, String cell) {
    int year = DateFormat.ISO.fullYear(twoDigits);
    return year >= 2000 && (latest == null || year > latest.year())
        ? new ShortYear(year, line, cell)
        : latest;
  }

  Decision decide() {
    // `DateOrder` warns if it had to assume that two-digit years come last, as in `25/04/24`. A
    // query doesn't accept that assumption, and asks the user instead.
    List<String> assumed = new ArrayList<>();
    Optional<TimeFormat> fitting = answerFits ? answeredOrder : Optional.empty();
    TimeFormat shown;
    try {
      shown = order.decide(file.name(), assumed::add);
    } catch (AmbiguousFileException e) {
      // If the order is settled although it can't be decided, the dates contradict each other.
      List<String> orders =
          order.settled() ? List.of("text") : List.of("day-first", "month-first", "text");
      return fitting
          .map(this::inOrder)
          .orElseGet(() -> new Undecided(e.questions().getFirst().question(), answers(orders)));
    }
    // An answer for all files is meant for the ambiguous ones, and doesn't swap the day and month
    // of a column whose own cells show their order.
    boolean overrides =
        !assumed.isEmpty()
            || fitting.equals(Optional.of(TimeFormat.YEAR_FIRST))
            || shown == TimeFormat.YEAR_FIRST
            || file.hasSpecificAnswer(Question.DATES, column);
    if (fitting.isPresent() && overrides) {
      return inOrder(fitting.get());
    }
    // An answer of day-first or month-first also says that the year comes last.
    if (!assumed.isEmpty() && answeredOrder.isEmpty()) {
      return new Undecided(
          "its years have two digits, and may come first or last",
          answers(List.of(shown.word(), "year-first", "text")));
    }
    return inOrder(shown);
  }

  /// Lists answers about the order. If the user has already answered for the other files or
  /// columns, the new answer must not replace that one.
  private String answers(List<String> values) {
    List<String> answers =
        values.stream()
            .map(value ->
                answeredOrder.isEmpty() && values.size() > 1
                    ? "dates=" + value
                    : ShellWords.quoted(
                        "%s:dates.%s=%s".formatted(KeyPaths.name(file.name()), column, value)))
            .toList();
    return answers.size() == 1
        ? answers.getFirst()
        : String.join(", ", answers.subList(0, answers.size() - 1)) + " or " + answers.getLast();
  }

  private Decision inOrder(TimeFormat chosen) {
    Optional<Integer> firstYear = file.answer(Question.CENTURY, column).map(Integer::parseInt);
    ShortYear latest = chosen == TimeFormat.YEAR_FIRST ? latestIfYearIsFirst : latestIfYearIsLast;
    if (firstYear.isEmpty() && latest != null) {
      int thisYear =
          Instant.ofEpochMilli(Clock.system().currentMillis()).atOffset(ZoneOffset.UTC).getYear();
      // Appointments reach into next year. A person born in `25` may be a baby or a centenarian.
      if (latest.year() > thisYear + 1 || BIRTH.matcher(column).find()) {
        return centuryQuestion(latest, thisYear);
      }
    }
    var format =
        new DateFormat(
            chosen,
            firstYear.orElse(DateFormat.ISO.firstYear()),
            !file.answer(Question.ZONE).equals(Optional.of(Answers.AS_WRITTEN)));
    String note =
        "dates are read "
            + chosen.word()
            + (hasTwoDigitYears
                ? ", and years of two digits as %d to %d"
                    .formatted(format.firstYear(), format.firstYear() + 99)
                : "");
    return new Decided(format, allDatesAreIso, allDatesAreIso ? List.of() : List.of(note));
  }

  private Undecided centuryQuestion(ShortYear cell, int thisYear) {
    List<String> answers =
        List.of(thisYear - 99, 1900, 2000).stream()
            .map(first ->
                "%s (%d to %d)"
                    .formatted(
                        Answers.forColumn(Question.CENTURY, column, first), first, first + 99))
            .toList();
    return new Undecided(
        "%s, whose year may be %d or %d"
            .formatted(
                Occurrences.describe(cell.line(), Text.printable(cell.cell())),
                cell.year() - 100,
                cell.year()),
        "%s, %s or %s".formatted(answers.toArray()));
  }
}
