package dev.millrace.console.analyses;

import dev.millrace.console.files.NaturalNameOrder;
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

  /// Returns the order that results from a click on a column's heading. A second click on the same
  /// column reverses it.
  CohortOrder afterClickOn(String clicked) {
    return new CohortOrder(clicked, clicked.equals(column) && !reversed);
  }

  /// Returns the value for `aria-sort`. A named column ascends unless it is reversed. The sort by
  /// result (an empty `column`) is the opposite: it descends from the highest priority, and ascends
  /// if it is reversed.
  public String direction() {
    return reversed == column.isEmpty() ? "ascending" : "descending";
  }

  /// Sorts the rows. Ties are broken by name in natural order, so `bed2` comes before `bed10`.
  List<CohortRow> sort(List<CohortRow> rows) {
    Map<String, String> keys = new HashMap<>();
    UnaryOperator<String> naturalSortKey =
        name -> keys.computeIfAbsent(name, NaturalNameOrder::sortKey);
    return rows.stream()
        .sorted(
            comparator(naturalSortKey)
                .thenComparing(row -> naturalSortKey.apply(row.key()))
                .thenComparing(CohortRow::key)
                .thenComparing(row -> naturalSortKey.apply(row.personName())))
        .toList();
  }

  private Comparator<CohortRow> comparator(UnaryOperator<String> naturalSortKey) {
    if (column.startsWith(SIGN)) {
      return byOptionalValue(row -> row.figure(column.substring(SIGN.length())));
    }
    return switch (column) {
      case "name" -> byOptionalValue(row -> Optional.of(naturalSortKey.apply(row.key())));
      case "person" ->
          byOptionalValue(row ->
              Optional.of(row.personName()).filter(name -> !name.isEmpty()).map(naturalSortKey));
      case "start" -> byOptionalValue(CohortRow::start);
      case "length" -> byOptionalValue(CohortRow::seconds);
      case "coverage" -> byOptionalValue(CohortRow::coverage);
      default -> byOptionalValue(row -> Optional.of(-row.priority()));
    };
  }

  private <T extends Comparable<T>> Comparator<CohortRow> byOptionalValue(
      Function<CohortRow, Optional<T>> value) {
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
