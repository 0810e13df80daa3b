package dev.millrace.tables;

import java.util.Optional;

/// A table's format settings. Those that are absent are detected from the file, except the
/// encoding.
///
/// @param separator one character. A space stands for any run of spaces and tabs
/// @param decimal `point` or `comma`
/// @param encoding the encoding of a file without a byte order mark; UTF-8 if absent
/// @param sheet the name of the sheet to read from a workbook
public record Dialect(
    Optional<String> separator,
    Optional<String> decimal,
    Optional<String> encoding,
    Optional<String> sheet) {
  public static final Dialect UNKNOWN =
      new Dialect(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  boolean separatedBy(String character) {
    return separator.orElse("").equals(character);
  }
}
