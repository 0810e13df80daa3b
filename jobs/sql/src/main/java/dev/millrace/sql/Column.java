package dev.millrace.sql;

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
}
