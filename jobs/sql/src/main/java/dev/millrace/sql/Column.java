package dev.millrace.sql;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// A column of a table or of a query result.
///
/// @param type the DuckDB type name
public record Column(String name, String type) {
  private static final Pattern NUMERIC =
      Pattern.compile(
          "U?(?:INTEGER|(?:TINY|SMALL|BIG|HUGE)INT)|FLOAT|DOUBLE|DECIMAL\\([\\d, ]+\\)");

  public boolean numeric() {
    return NUMERIC.matcher(type).matches();
  }

  /// Returns `written`, with a suffix such as `_1` if that name is taken. SQL ignores case in
  /// names.
  ///
  /// @param taken names in lower case, to which the new one is added
  public static String claimUniqueName(String written, Set<String> taken) {
    String name = written;
    for (int i = 1; !taken.add(name.toLowerCase(Locale.ROOT)); i++) {
      name = written + "_" + i;
    }
    return name;
  }
}
