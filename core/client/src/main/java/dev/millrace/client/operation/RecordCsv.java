package dev.millrace.client.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes records as CSV lines (RFC 4180). Lists are encoded as JSON. Text that a spreadsheet would
/// interpret as a formula is prefixed with `'`.
public final class RecordCsv {
  private RecordCsv() {}

  /// Returns one line, without a line terminator.
  ///
  /// @param fields as returned by [RecordJson#fields]
  public static String line(List<String> columns, Map<String, Object> fields) {
    return columns.stream()
        .map(column -> cell(fields.get(column)))
        .collect(Collectors.joining(","));
  }

  /// Formats one value. Text counts as a formula if it starts with a tab or a carriage return, or
  /// if its first character other than whitespace is `-`, `=`, `+` or `@`.
  private static String cell(@Nullable Object value) {
    return switch (value) {
      case null -> "";
      case Number _, Boolean _ -> value.toString();
      case String text -> quoted(text.matches("(?s)\\s*[-=+@].*|[\t\r].*") ? "'" + text : text);
      default -> quoted(new String(RecordJson.bytes(value), UTF_8));
    };
  }

  private static String quoted(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }
}
