package dev.millrace.sql.job;

import static java.util.stream.Collectors.joining;

import dev.millrace.sql.Column;
import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.engine.Engine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A DuckDB type, parsed into a tree. A *path* identifies a nested value by the lower-case names of
/// the children that lead to it. For example, in a column `visits` of type `STRUCT(day DATE)[]`,
/// the dates have the path `visits`, `[]`, `day`. Immutable.
///
/// @param kind the name of a scalar type, or [#LIST], [#MAP] or [#STRUCT]
/// @param children the fields of a struct. A list or map has the single child [#ITEM]. A map's
///   items are structs of `key` and `value`
record SqlType(String kind, Map<String, SqlType> children) {
  static final String LIST = "LIST";
  static final String MAP = "MAP";
  static final String STRUCT = "STRUCT";
  static final String ITEM = "[]";

  /// Matches a list or array type, such as `DATE[]` or `DATE[3]`. Group 1 is the item type.
  private static final Pattern ARRAY = Pattern.compile("(?s)(.*)\\[\\d*]");

  /// Matches a struct field: its quoted name (group 1) or plain name (2), and then its type (3).
  private static final Pattern FIELD =
      Pattern.compile("(?s)(?:\"((?:[^\"]++|\"\")*+)\"|(\\S+)) (.*)");

  /// Rewrites the values at one path. `value` is the SQL expression for such a value. The result is
  /// the expression that replaces it, or `value` itself to leave it unchanged.
  interface Rewrite {
    String apply(List<String> path, SqlType type, String value);
  }

  /// The type of a table's rows.
  static SqlType ofRows(List<Column> columns) {
    Map<String, SqlType> fields = new LinkedHashMap<>();
    columns.forEach(column -> fields.put(column.name(), parse(column.type())));
    return new SqlType(STRUCT, fields);
  }

  /// Parses a type as `DESCRIBE` prints it. A type name that the engine has truncated is treated as
  /// a scalar.
  static SqlType parse(String text) {
    if (text.length() >= Engine.MAX_CHARS) {
      return new SqlType(text, Map.of());
    }
    Matcher array = ARRAY.matcher(text);
    if (array.matches()) {
      return new SqlType(LIST, Map.of(ITEM, parse(array.group(1))));
    }
    if (text.startsWith(MAP + "(")) {
      List<String> pair = arguments(text);
      var entry = List.of(new Column("key", pair.getFirst()), new Column("value", pair.getLast()));
      return new SqlType(MAP, Map.of(ITEM, ofRows(entry)));
    }
    return text.startsWith(STRUCT + "(")
        ? ofRows(
            arguments(text).stream()
                .map(FIELD::matcher)
                .filter(Matcher::matches)
                .map(SqlType::field)
                .toList())
        : new SqlType(text, Map.of());
  }

  private static Column field(Matcher field) {
    String quoted = field.group(1);
    return new Column(
        quoted == null ? field.group(2) : quoted.replace("\"\"", "\""), field.group(3));
  }

  /// Splits the text in the outer brackets at its commas, except those in quotes or in further
  /// brackets. `MAP(VARCHAR, DECIMAL(9, 2))` gives `VARCHAR` and `DECIMAL(9, 2)`.
  private static List<String> arguments(String call) {
    List<String> arguments = new ArrayList<>();
    int start = call.indexOf('(') + 1;
    int depth = 0;
    for (int i = start; i < call.length(); i++) {
      char next = call.charAt(i);
      if (next == '"' || next == '\'') {
        // Skip to the closing quote, or stay here if there is none.
        i = Math.max(i, call.indexOf(next, i + 1));
      } else if (depth == 0 && (next == ',' || next == ')')) {
        arguments.add(call.substring(start, i).strip());
        start = i + 1;
      } else if (next == '(' || next == ')') {
        depth += next == '(' ? 1 : -1;
      }
    }
    return arguments;
  }

  static List<String> childPath(List<String> path, String name) {
    return Stream.concat(path.stream(), Stream.of(name.toLowerCase(Locale.ROOT))).toList();
  }

  /// Formats a path for use in a message.
  static String formatPath(List<String> path) {
    return String.join(".", path).replace("." + ITEM, ITEM);
  }

  /// Returns the kind of every nested value, keyed by its path. A parent comes before its children.
  Map<List<String>, String> kinds() {
    Map<List<String>, String> kinds = new LinkedHashMap<>();
    addKinds(List.of(), kinds);
    return kinds;
  }

  private void addKinds(List<String> path, Map<List<String>, String> kinds) {
    children.forEach((name, type) -> {
      kinds.put(childPath(path, name), type.kind);
      type.addKinds(childPath(path, name), kinds);
    });
  }

  /// Formats this row type for the `columns` option of a DuckDB file reader, as in `'id': 'BIGINT',
  /// 'day': 'DATE'`. The values at the paths in `textPaths` are declared as VARCHAR instead.
  String declaration(Set<List<String>> textPaths) {
    return joined((name, type) ->
        SqlQuotes.string(name)
            + ": "
            + SqlQuotes.string(type.sql(childPath(List.of(), name), textPaths)));
  }

  /// Formats this type, which is at `path`, in SQL. Scalars at `textPaths` become VARCHAR.
  private String sql(List<String> path, Set<List<String>> textPaths) {
    return switch (kind) {
      case LIST -> joined((name, item) -> item.sql(childPath(path, name), textPaths)) + "[]";
      case MAP ->
          "MAP(%s)"
              .formatted(
                  joined((_, entry) ->
                      entry.joined((name, type) ->
                          type.sql(childPath(childPath(path, ITEM), name), textPaths))));
      case STRUCT ->
          "STRUCT(%s)"
              .formatted(
                  joined((name, type) ->
                      SqlQuotes.identifier(name)
                          + " "
                          + type.sql(childPath(path, name), textPaths)));
      default -> textPaths.contains(path) ? "VARCHAR" : kind;
    };
  }

  /// Returns a select list for rows of this type, with `rewrite` applied to every value.
  String selectList(Rewrite rewrite) {
    return joined((name, type) -> {
      String column = SqlQuotes.identifier(name);
      return type.rewritten(childPath(List.of(), name), column, rewrite) + " AS " + column;
    });
  }

  /// Returns an expression for a value of this type, with `rewrite` applied to the value or,
  /// recursively, to its children.
  ///
  /// For example, if `rewrite` wraps every date in `f`, a column `days` of type `DATE[]` becomes
  /// `list_transform(days, lambda item_1: f(item_1))`. A struct that is NULL stays NULL.
  String rewritten(List<String> path, String value, Rewrite rewrite) {
    String replacement = rewrite.apply(path, this, value);
    if (!replacement.equals(value)) {
      return replacement;
    }
    // Collect the children that change: `name := expression` for a struct's field, and
    // `lambda item_1: expression` for the items of a list or map.
    var changes = new StringJoiner(", ");
    children.forEach((name, type) -> {
      String before = member(value, name, path.size());
      String after = type.rewritten(childPath(path, name), before, rewrite);
      if (!after.equals(before)) {
        changes.add(
            (kind.equals(STRUCT) ? SqlQuotes.identifier(name) + " := " : "lambda " + before + ": ")
                + after);
      }
    });
    if (changes.length() == 0) {
      return value;
    }
    return switch (kind) {
      case LIST -> "list_transform(%s, %s)".formatted(value, changes);
      case MAP -> "map_from_entries(list_transform(map_entries(%s), %s))".formatted(value, changes);
      default ->
          "CASE WHEN %1$s IS NOT NULL THEN struct_update(%1$s, %2$s) END".formatted(value, changes);
    };
  }

  /// Returns a SQL condition that is true if a row of this type has a value at `path` that
  /// satisfies `test`.
  String anyValueCondition(List<String> path, UnaryOperator<String> test) {
    return anyValueCondition(path, /* depth= */ 0, /* value= */ "", test);
  }

  /// Builds the condition by following `path` one step per call. A struct's field is extracted
  /// directly, whereas a list or map is searched for at least one matching item.
  ///
  /// @param depth the number of steps that have been followed to reach this type
  /// @param value the SQL expression for the value of this type. It is unused at depth 0, where the
  ///   children are the table's columns
  private String anyValueCondition(
      List<String> path, int depth, String value, UnaryOperator<String> test) {
    if (depth == path.size()) {
      return test.apply(value);
    }
    var next =
        children.entrySet().stream()
            .filter(it -> it.getKey().toLowerCase(Locale.ROOT).equals(path.get(depth)))
            .findFirst()
            .orElseThrow();
    String inner =
        depth == 0 ? SqlQuotes.identifier(next.getKey()) : member(value, next.getKey(), depth);
    String condition = next.getValue().anyValueCondition(path, depth + 1, inner, test);
    return kind.equals(STRUCT)
        ? condition
        : "len(list_filter(%s, lambda %s: %s)) > 0"
            .formatted(kind.equals(MAP) ? "map_entries(" + value + ")" : value, inner, condition);
  }

  /// Returns the expression for a struct's field or, for a list or map, the name of the lambda
  /// variable that ranges over its items.
  private String member(String value, String name, int depth) {
    return kind.equals(STRUCT)
        ? "struct_extract(%s, %s)".formatted(value, SqlQuotes.string(name))
        : "item_" + depth;
  }

  /// Formats each child from its name and type, and joins the results with commas.
  private String joined(BiFunction<String, SqlType, String> text) {
    return children.entrySet().stream()
        .map(it -> text.apply(it.getKey(), it.getValue()))
        .collect(joining(", "));
  }
}
