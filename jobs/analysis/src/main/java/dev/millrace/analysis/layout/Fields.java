package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Units;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The fields (vital signs and other items of data) of one table, each with a unique name. A field
/// is identified by its index in `all`. One column can yield several fields, as a blood pressure of
/// `120/80` does.
///
/// @param ofColumns the field indexes for each column that has no role such as time or person, in
///   table order
/// @param ofItems the field indexes for each measurement name and unit, in a table that has one row
///   per measurement
public record Fields(
    List<Field> all,
    Map<Integer, List<Integer>> ofColumns,
    Map<Header.Item, List<Integer>> ofItems) {
  public Column column(int field) {
    return all.get(field).column();
  }

  public int[] indexesWhere(Predicate<Field> test) {
    return IntStream.range(0, all.size()).filter(i -> test.test(all.get(i))).toArray();
  }

  /// Collects fields. Not thread-safe.
  static final class Builder {
    private final List<Field> all = new ArrayList<>();
    private final List<Long> valueCounts = new ArrayList<>();
    private final Map<Integer, List<Integer>> ofColumns = new LinkedHashMap<>();
    private final Map<Header.Item, List<Integer>> ofItems = new LinkedHashMap<>();
    private final Map<String, List<Integer>> itemsByName = new HashMap<>();

    void addColumn(int column, List<Field> fields, ColumnProfile profile) {
      ofColumns.put(column, fields.stream().map(field -> add(field, profile)).toList());
    }

    void addItem(Header.Item item, List<Field> fields, ColumnProfile profile) {
      ofItems.put(item, fields.stream().map(field -> merge(field, profile)).toList());
    }

    private int add(Field field, ColumnProfile profile) {
      all.add(field);
      valueCounts.add(profile.values().count());
      return all.size() - 1;
    }

    /// Adds the field for a kind of measurement, or reuses an existing field, and returns its
    /// index. Different spellings of a measurement's name share a field unless their units differ.
    private int merge(Field field, ColumnProfile profile) {
      List<Integer> sameName =
          itemsByName.computeIfAbsent(
              Column.normalizeName(field.listed() ? field.column().name() : field.source()),
              _ -> new ArrayList<>());
      for (int index : sameName) {
        Field existing = all.get(index);
        // Share the field if the new one has no numbers, or if the scales are equal and the units
        // don't conflict. A new field with numbers replaces an existing one that has no unit.
        if (!profile.hasNumbers()
            || (existing.scale().equals(field.scale())
                && (unit(field).isEmpty()
                    || unit(existing).isEmpty()
                    || unit(existing).equals(unit(field))))) {
          all.set(index, unit(existing).isEmpty() && profile.hasNumbers() ? field : existing);
          return index;
        }
      }
      sameName.add(add(field, profile));
      return sameName.getLast();
    }

    private static String unit(Field field) {
      return field.column().unit().map(Units::comparisonKey).orElse("");
    }

    /// Builds the fields and makes their names unique. If several fields represent the same vital
    /// sign, the sign's name goes to the one that the template lists, or else to the one with the
    /// most values. Each of the others gets its name in the file if that is still free and the
    /// template doesn't list it, or else its unit as a suffix if that differs (`Temp [°F]`). A name
    /// that is still taken gets a number (`HR #2`).
    Fields build() {
      Map<String, String> unitsByName = new HashMap<>();
      Comparator<Integer> order =
          Comparator.<Integer, Boolean>comparing(i -> !all.get(i).listed())
              .thenComparingLong(i -> all.get(i).listed() ? 0 : -valueCounts.get(i));
      for (int index : IntStream.range(0, all.size()).boxed().sorted(order).toList()) {
        Field field = all.get(index);
        String name = field.column().name();
        String existingUnit = unitsByName.get(Column.normalizeName(name));
        if (existingUnit != null
            && !field.listed()
            && !unitsByName.containsKey(Column.normalizeName(field.source()))) {
          name = field.source();
        } else if (existingUnit != null
            && !unit(field).isEmpty()
            && !existingUnit.equals(unit(field))) {
          name += " [" + field.column().unit().orElseThrow() + "]";
        }
        String uniqueName = name;
        for (int i = 2;
            unitsByName.putIfAbsent(Column.normalizeName(uniqueName), unit(field)) != null;
            i++) {
          uniqueName = name + " #" + i;
        }
        all.set(index, field.withName(uniqueName));
      }
      return new Fields(List.copyOf(all), ofColumns, ofItems);
    }
  }
}
