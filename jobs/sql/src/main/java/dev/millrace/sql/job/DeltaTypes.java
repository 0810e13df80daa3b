package dev.millrace.sql.job;

import dev.millrace.sql.SqlQuotes;
import java.util.Map;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;

/// Translates the column types in the schema of a Delta table to DuckDB's.
final class DeltaTypes {
  private static final Map<String, String> PRIMITIVES =
      Map.ofEntries(
          Map.entry("byte", "BIGINT"),
          Map.entry("short", "BIGINT"),
          Map.entry("integer", "BIGINT"),
          Map.entry("long", "BIGINT"),
          Map.entry("float", "FLOAT"),
          Map.entry("double", "DOUBLE"),
          Map.entry("boolean", "BOOLEAN"),
          Map.entry("date", "DATE"),
          Map.entry("timestamp", "TIMESTAMPTZ"),
          Map.entry("timestamp_ntz", "TIMESTAMP"));

  private DeltaTypes() {}

  /// Returns `VARCHAR` for a string, and for any type that has no counterpart here.
  static String toSql(JsonNode type) {
    String word = type.asString("");
    return switch (type.path("type").asString("")) {
      case "array" -> toSql(type.path("elementType")) + "[]";
      case "map" ->
          "MAP(%s, %s)".formatted(toSql(type.path("keyType")), toSql(type.path("valueType")));
      case "struct" -> struct(type.path("fields"));
      default ->
          word.matches("decimal\\(\\d+, ?\\d+\\)")
              ? word
              : PRIMITIVES.getOrDefault(word, "VARCHAR");
    };
  }

  private static String struct(JsonNode fields) {
    var members = new StringJoiner(", ", "STRUCT(", ")").setEmptyValue("VARCHAR");
    for (JsonNode field : fields) {
      members.add(
          SqlQuotes.identifier(field.path("name").asString("")) + " " + toSql(field.path("type")));
    }
    return members.toString();
  }
}
