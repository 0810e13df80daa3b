package dev.millrace.console.analyses;

import dev.millrace.console.files.Names;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The sort order of the recordings table. Rows without a value come last in both directions.
///
/// @param column the column to sort by, or an empty string to sort by result, which puts rows that
///   need review first
public record CohortOrder(String column, boolean reversed) {
  /// The prefix of a column name that sorts by a vital sign. It is followed by the name of the
  /// vital sign.
  public static final String SIGN = "sign:";

  /// The order after a click on the heading of a column.
  CohortOrder after(String clicked) {
    return new CohortOrder(clicked, clicked.equals(column) && !reversed);
  }

  /// The value of `aria-sort`.
  public String direction() {
    return reversed == column.isEmpty() ? "ascending" : "descending";
  }

  /// Sorts the rows. Ties are broken by name in natural order, so `bed2` comes before `bed10`.
  List<CohortLine> sort(List<CohortLine> lines) {
    Map<String, String> keys = new HashMap<>();
    UnaryOperator<String> natural = name -> keys.computeIfAbsent(name, Names::sortKey);
    return lines.stream()
        .sorted(
            comparator(natural)
                .thenComparing(line -> natural.apply(line.key()))
                .thenComparing(CohortLine::key)
                .thenComparing(line -> natural.apply(line.personName())))
        .toList();
  }

  private Comparator<CohortLine> comparator(UnaryOperator<String> natural) {
    if (column.startsWith(SIGN)) {
      return by(line -> line.figure(column.substring(SIGN.length())));
    }
    return switch (column) {
      case "name" -> by(line -> Optional.of(natural.apply(line.key())));
      case "person" ->
          by(line -> Optional.of(line.personName()).filter(name -> !name.isEmpty()).map(natural));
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
