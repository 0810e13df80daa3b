package dev.millrace.console.files;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sort order of a folder's listing. Ties are broken by name.
public record Order(Column column, boolean descending) {
  static final Order BY_NAME = new Order(Column.NAME, false);

  /// What a list can be sorted by.
  public enum Column {
    NAME,
    SIZE,
    TIME
  }

  /// The values by which an entry is sorted.
  record Key(String name, long sizeBytes, long changedMillis) {
    Key {
      name = NaturalNameOrder.sortKey(name);
    }
  }

  /// Parses the output of [#parameter]. Anything else means sorting by name.
  static Order parse(String text) {
    return Stream.of(Column.values())
        .flatMap(column -> Stream.of(new Order(column, false), new Order(column, true)))
        .filter(order -> order.parameter().equals(text))
        .findAny()
        .orElse(BY_NAME);
  }

  /// Returns the order as a URL parameter, such as `size` or `-time`, or an empty string for the
  /// default order.
  public String parameter() {
    return equals(BY_NAME) ? "" : (descending ? "-" : "") + column.name().toLowerCase(Locale.ROOT);
  }

  /// Returns the order after a click on a column heading. Size and time start in descending order.
  public Order clicked(Column other) {
    return new Order(other, other == column ? !descending : other != Column.NAME);
  }

  /// The value of `aria-sort` for a column.
  public @Nullable String of(Column other) {
    return other != column ? null : descending ? "descending" : "ascending";
  }

  Comparator<Key> comparator() {
    Comparator<Key> ascending =
        switch (column) {
          case NAME -> Comparator.comparing(Key::name);
          case SIZE -> Comparator.comparingLong(Key::sizeBytes);
          case TIME -> Comparator.comparingLong(Key::changedMillis);
        };
    return (descending ? ascending.reversed() : ascending).thenComparing(Key::name);
  }

  <T> List<T> sort(List<T> entries, Function<T, Key> key) {
    return entries.stream()
        .map(entry -> Map.entry(key.apply(entry), entry))
        .sorted(Map.Entry.comparingByKey(comparator()))
        .map(Map.Entry::getValue)
        .toList();
  }
}
