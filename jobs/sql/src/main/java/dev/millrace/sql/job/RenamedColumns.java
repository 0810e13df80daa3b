package dev.millrace.sql.job;

import static java.util.stream.Collectors.joining;

import dev.millrace.sql.Column;
import dev.millrace.sql.SqlQuotes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Tracks the columns of one table whose names differ only in case. SQL can't tell `t` from `T`, so
/// the readers rename the second one to `T_1`. Not thread-safe.
final class RenamedColumns {
  /// Maps each name in a file to the lower-case names under which SQL sees it. There are several if
  /// the files disagree: `T` is `t_1` in a file with `t, T`, but `t` in a file with only `T`.
  private final Map<String, Set<String>> sqlNames = new HashMap<>();

  private final Map<String, String> columns = new TreeMap<>();
  private final Map<String, String> fields = new TreeMap<>();

  /// Adds the columns of a file, given both as written in the file and as named by its reader.
  void add(List<String> written, List<String> names) {
    // Skip unnamed columns and exact duplicates, which are renamed for reasons other than case.
    Set<String> seen = new HashSet<>(Set.of(""));
    for (int i = 0; i < Math.min(written.size(), names.size()); i++) {
      String nameInFile = written.get(i);
      if (seen.add(nameInFile)) {
        sqlNames
            .computeIfAbsent(nameInFile, _ -> new HashSet<>())
            .add(names.get(i).toLowerCase(Locale.ROOT));
        if (!nameInFile.equals(names.get(i))) {
          columns.put(nameInFile, names.get(i));
        }
      }
    }
  }

  /// Adds the fields of a struct.
  void addFields(List<String> written) {
    Set<String> taken = new HashSet<>();
    for (String nameInFile : written) {
      String name = Column.claimUniqueName(nameInFile, taken);
      if (!name.equals(nameInFile)) {
        fields.put(nameInFile, name);
      }
    }
  }

  /// The new names of the renamed columns, by their names in the files.
  Map<String, String> columns() {
    return columns;
  }

  /// The new names of the renamed struct fields, by their names in the files.
  Map<String, String> fields() {
    return fields;
  }

  /// Reports the renamed columns, and returns the query for the table's rows. If one file has `t,
  /// T` and another has `T, t` or only `T`, their values would be mixed up, so the query raises an
  /// error when those columns are used.
  ///
  /// @param rows the SQL query that reads the table, which is returned unchanged if no column is
  ///   ambiguous
  /// @param notes receives a message for the user about each renamed column
  String guardAmbiguousColumns(String table, String rows, Consumer<String> notes) {
    Map<String, String> mixed = new TreeMap<>();
    columns.forEach((nameInFile, name) -> {
      notes.accept(
          "%s: column %s is called %s, because SQL ignores case in names"
              .formatted(table, nameInFile, name));
      Set<String> names = sqlNames.getOrDefault(nameInFile, Set.of());
      if (names.size() > 1) {
        String message =
            "%s: column %s differs from another only in case, and not all files have both in the same order, so query the files separately"
                .formatted(table, nameInFile);
        names.forEach(it -> mixed.put(it, message));
      }
    });
    String cells =
        mixed.entrySet().stream()
            .map(it -> {
              String column = SqlQuotes.identifier(it.getKey());
              return TablePart.valueOrQuestion(column + " IS NOT NULL", it.getValue(), column)
                  + " AS "
                  + column;
            })
            .collect(joining(", "));
    return mixed.isEmpty() ? rows : "SELECT * REPLACE (" + cells + ") FROM (" + rows + ")";
  }
}
