package dev.millrace.tables;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Infers the order of day, month and year in a column of dates. Not thread-safe.
///
/// A date that is valid in only one order, such as `25/04/2024`, settles it. So does a recording
/// that passes midnight. For example, `05/04/2024 23:59` and `06/04/2024 00:00` are a minute apart
/// if the day comes first, but a month apart otherwise, so the day comes first. If every row is
/// dated `05/04/2024`, nothing shows the order, and [#decide] throws [AmbiguousFileException] to
/// ask the user.
public final class DateOrder {
  private static final List<TimeFormat> ORDERS =
      List.of(TimeFormat.DAY_FIRST, TimeFormat.MONTH_FIRST, TimeFormat.YEAR_FIRST);
  private static final long MAX_MIDNIGHT_GAP_MICROS = 3_600_000_000L;

  private final Occurrences ambiguousDates = new Occurrences();

  /// The orders that some date requires, because it is valid only with the day first, or only with
  /// the month first.
  private final Set<TimeFormat> provenOrders = EnumSet.noneOf(TimeFormat.class);

  /// The orders in which two successive rows with different dates are at most an hour apart, as
  /// when a recording passes midnight.
  private final Set<TimeFormat> ordersWithoutJump = EnumSet.noneOf(TimeFormat.class);

  /// The order of the most recent date whose text shows its order, such as a date with a month
  /// name. This order is chosen if at most a tenth of the dates are ambiguous, and none of those
  /// reveals an order.
  private TimeFormat explicitOrder = TimeFormat.YEAR_FIRST;

  private boolean yearMayBeFirst = true;
  private long dates;
  private @Nullable DateText last;

  /// Records the evidence that one date gives. Add the dates in row order, because each is compared
  /// with the previous one.
  public void add(long line, String text, DateText date) {
    dates++;
    if (date.fixedOrder().isPresent()) {
      explicitOrder = date.fixedOrder().get();
      return;
    }
    ambiguousDates.add(line, text);
    yearMayBeFirst &= date.epochMicrosIn(TimeFormat.YEAR_FIRST) != DateText.NONE;
    boolean dayFirst = date.epochMicrosIn(TimeFormat.DAY_FIRST) != DateText.NONE;
    if (dayFirst != (date.epochMicrosIn(TimeFormat.MONTH_FIRST) != DateText.NONE)) {
      provenOrders.add(dayFirst ? TimeFormat.DAY_FIRST : TimeFormat.MONTH_FIRST);
    }
    if (last != null && !last.numbers().equals(date.numbers())) {
      for (TimeFormat order : ORDERS) {
        if (date.epochMicrosIn(order) != DateText.NONE
            && last.epochMicrosIn(order) != DateText.NONE
            && Math.abs(date.epochMicrosIn(order) - last.epochMicrosIn(order))
                <= MAX_MIDNIGHT_GAP_MICROS) {
          ordersWithoutJump.add(order);
        }
      }
    }
    last = date;
  }

  /// Whether enough dates have been seen to decide.
  public boolean settled() {
    return ambiguousDates.count() == 0 || !provenOrders.isEmpty() || ordersWithoutJump.size() == 1;
  }

  /// Returns the inferred order.
  ///
  /// @param warnings receives any assumption that was made
  /// @throws AmbiguousFileException if the dates are ambiguous
  public TimeFormat decide(String file, Consumer<String> warnings) {
    if (yearMayBeFirst && ordersWithoutJump.equals(Set.of(TimeFormat.YEAR_FIRST))) {
      return TimeFormat.YEAR_FIRST;
    }
    Set<TimeFormat> indicatedOrders = provenOrders.isEmpty() ? ordersWithoutJump : provenOrders;
    if (indicatedOrders.size() == 1) {
      // Warn if every date could also have the year first, as `25/04/24` could, and no step across
      // midnight has confirmed the order. Dates with dots, such as `25.04.24`, get no warning.
      if (yearMayBeFirst
          && ordersWithoutJump.isEmpty()
          && !ambiguousDates.first().matches("\\d+\\..*")) {
        warnings.accept(
            ambiguousDates.describeFirst()
                + ", which is read with the year last: --answer clock.format=year-first says otherwise");
      }
      return indicatedOrders.iterator().next();
    }
    if (indicatedOrders.isEmpty() && ambiguousDates.count() * 10 <= dates) {
      return explicitOrder;
    }
    throw new AmbiguousFileException(
        file,
        new FormatQuestion(
            "clock.format",
            provenOrders.isEmpty()
                ? ambiguousDates.describeFirst() + ": all dates fit both orders of day and month"
                : "some dates have the day first, and others the month",
            ORDERS.stream()
                .limit(yearMayBeFirst ? 3 : 2)
                .map(order ->
                    new FormatQuestion.Choice(
                        order.word(), "the " + order.word().replace("-", " comes ")))
                .toList()));
  }
}
