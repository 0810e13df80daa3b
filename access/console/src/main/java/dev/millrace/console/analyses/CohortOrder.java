package dev.millrace.console.analyses;

import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/// The order of the list. Lines without the value come last in both directions.
///
/// @param column empty for the result, which puts the lines that need a look first
public record CohortOrder(String column, boolean reversed) {
  /// Comes before the name of a sign.
  public static final String SIGN = "sign:";

  /// The order after a click on the heading of a column.
  CohortOrder after(String clicked) {
    return new CohortOrder(clicked, clicked.equals(column) && !reversed);
  }

  /// The value of `aria-sort`.
  public String direction() {
    return reversed == column.isEmpty() ? "ascending" : "descending";
  }

  Comparator<CohortLine> comparator() {
    if (column.startsWith(SIGN)) {
      return by(line -> line.figure(column.substring(SIGN.length())));
    }
    return switch (column) {
      case "name" -> by(line -> Optional.of(line.key()));
      case "person" -> by(line -> Optional.of(line.personName()).filter(name -> !name.isEmpty()));
      case "start" -> by(CohortLine::start);
      case "length" -> by(CohortLine::seconds);
      case "coverage" -> by(CohortLine::coverage);
      default -> by(line -> Optional.of(-line.priority()));
    };
  }

  private <T extends Comparable<T>> Comparator<CohortLine> by(
      Function<CohortLine, Optional<T>> value) {
    return (one, other) -> {
      Optional<T> first = value.apply(one);
      Optional<T> second = value.apply(other);
      if (first.isEmpty() || second.isEmpty()) {
        return Boolean.compare(first.isEmpty(), second.isEmpty());
      }
      return reversed ? second.get().compareTo(first.get()) : first.get().compareTo(second.get());
    };
  }
}
