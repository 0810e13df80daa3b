package dev.millrace.sql.job;

import dev.millrace.sql.SqlQuotes;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Derives columns from Hive-style partition folders such as `ward=A/`, for the files under them.
/// Immutable.
final class FolderColumns {
  private static final Pattern FOLDER = Pattern.compile("(?<=/)([^/=]+)=([^/=]*)(?=/)");
  private static final List<String> NULLS = List.of("", "NULL", "__HIVE_DEFAULT_PARTITION__");

  /// The values that occur in the folder names for each column, except those that mean NULL.
  private final Map<String, Set<String>> values = new TreeMap<>();

  private final Map<String, String> declared;

  /// @param declared the SQL types of the partition columns that a Delta table's schema declares,
  ///   by name
  FolderColumns(List<String> paths, Map<String, String> declared) {
    this.declared = declared;
    for (String path : paths) {
      for (Matcher folder = FOLDER.matcher(path); folder.find(); ) {
        values.computeIfAbsent(folder.group(1), _ -> new HashSet<>()).add(folder.group(2));
      }
    }
    values.values().forEach(all -> NULLS.forEach(all::remove));
  }

  boolean isEmpty() {
    return values.isEmpty();
  }

  /// Returns the select-list items for these columns. If a query filters on them, DuckDB opens only
  /// the files that match.
  ///
  /// @param path the quoted name of the column that holds the path of each row's file
  /// @param taken the files' own column names in lower case, which a folder never overrides
  List<String> selectItems(String path, Set<String> taken, Consumer<String> notes) {
    List<String> cells = new ArrayList<>();
    Set<String> names = new HashSet<>(taken);
    values.forEach((name, all) -> {
      if (!names.add(name.toLowerCase(Locale.ROOT))) {
        notes.accept(
            "the "
                + name
                + "=… folders don't add a column, because the table already has a column with that name");
        return;
      }
      String pattern = SqlQuotes.string("(?s).*/" + Pattern.quote(name) + "=([^/=]*)/");
      String value = "regexp_extract(" + path + ", " + pattern + ", 1)";
      for (String none : NULLS) {
        // In a Delta table, the folder value NULL is an ordinary string.
        if (!none.equals("NULL") || !declared.containsKey(name)) {
          value = "nullif(" + value + ", " + SqlQuotes.string(none) + ")";
        }
      }
      String type = declared.getOrDefault(name, inferType(all));
      String cell =
          type.equals("TIMESTAMPTZ")
              ? "timezone('UTC', url_decode(" + value + ")::TIMESTAMP)"
              : "url_decode(" + value + ")::" + type;
      cells.add(cell + " AS " + SqlQuotes.identifier(name));
    });
    return cells;
  }

  private static String inferType(Set<String> values) {
    if (values.isEmpty()) {
      return "VARCHAR";
    }
    if (values.stream().allMatch(it -> it.matches("0|-?[1-9]\\d{0,17}"))) {
      return "BIGINT";
    }
    // Use DOUBLE only if no value would change: as numbers, the versions 1.10 and 1.1 would be
    // equal. So the pattern allows at most 16 characters, and no leading zeros or trailing zeros
    // other than `.0`. The count rejects pairs such as 1 and 1.0.
    if (values.stream()
            .allMatch(it -> it.matches("(?=.{1,16}$)-?(?:0|[1-9]\\d*)(?:\\.(?:0|\\d*[1-9]))?"))
        && values.stream().map(Double::valueOf).distinct().count() == values.size()) {
      return "DOUBLE";
    }
    if (values.stream().allMatch(FolderColumns::isDate)) {
      return "DATE";
    }
    // The time after a ten-character date. Its space and colons may be URL-encoded.
    String time = "(?:[T ]|%20)(?:[01]\\d|2[0-3])(?:(?::|%3A)[0-5]\\d){2}(?:\\.\\d{1,6})?";
    return values.stream().allMatch(it -> it.matches(".{10}" + time) && isDate(it.substring(0, 10)))
        ? "TIMESTAMP"
        : "VARCHAR";
  }

  private static boolean isDate(String text) {
    try {
      return LocalDate.parse(text).getYear() > 0 && text.length() == "2027-03-15".length();
    } catch (DateTimeParseException _) {
      return false;
    }
  }
}
