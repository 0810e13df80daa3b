package dev.millrace.sql.job;

import static java.util.stream.Collectors.joining;

import dev.millrace.sql.Column;
import dev.millrace.sql.TypeConflict;
import dev.millrace.sql.csv.CsvTable;
import dev.millrace.sql.engine.Engine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A query can read many files as one table, and they may store a column with different types. The
/// files whose types agree are grouped into *parts*. This class builds the DuckDB query that
/// converts all parts to common types and combines their rows. An instance is used once.
///
/// No value may change silently. Either the user gets a note, or the query stops with a *question*:
/// an error that asks the user to choose with `--answer types=…`. The rules below apply both to
/// columns and to nested values.
///
/// | If the parts have | The result is |
/// |---|---|
/// | no values, and another type | the other type |
/// | numbers of several types | the widest type, with a question if a value doesn't fit it |
/// | dates and timestamps | timestamps, with a question if neither µs nor ns hold all values |
/// | binary data, and another type | text, with a question if a byte needs a `\x` escape |
/// | times with and without a zone | a question |
/// | numbers, and texts that are all numbers | a question |
/// | anything else | text, or JSON for nested values, with a note |
final class TypeUnion {
  private static final String TEXT = "VARCHAR";
  private static final String ZONE = " WITH TIME ZONE";
  private static final String NANOS = "_NS";

  /// From this magnitude on, every FLOAT is an integer, but its text may be rounded to a different
  /// integer. [#cast] therefore converts only smaller values through their text.
  private static final int FLOAT_EXACT_INTEGER_LIMIT = 1 << 24;

  private static final Set<String> NESTED =
      Set.of(SqlType.LIST, SqlType.MAP, SqlType.STRUCT, "JSON");

  /// One part of the table, with the conversions to apply to its values. A *path* identifies a
  /// column or a nested field, as a list of names that begins with the column's name. A *kind* is
  /// the name of a SQL type.
  ///
  /// @param rows the type of the part's rows
  /// @param kinds the type name of each column or nested field, keyed by its path
  /// @param changes for each path that needs one, a function from the value's SQL expression to the
  ///   converted expression
  private record Member(
      TablePart part,
      SqlType rows,
      Map<List<String>, String> kinds,
      Map<List<String>, UnaryOperator<String>> changes) {
    /// Registers a conversion. It replaces the whole value, so the paths inside it are forgotten.
    void change(List<String> path, UnaryOperator<String> change) {
      changes.put(path, change);
      kinds
          .keySet()
          .removeIf(
              inner -> inner.size() > path.size() && inner.subList(0, path.size()).equals(path));
    }

    String select() {
      return "SELECT %s FROM (%s)"
          .formatted(
              rows.selectList(
                  (path, _, value) -> changes.getOrDefault(path, it -> it).apply(value)),
              part.select());
    }
  }

  private final Engine engine;
  private final TableFiles table;

  /// The user's answer to the `types` question. `TEXT` reads conflicting values as text, `CONVERT`
  /// converts them even if that changes them, and `ASK` means that there is no answer.
  private final TypeConflict.Choice choice;

  private final List<Member> members = new ArrayList<>();

  TypeUnion(Engine engine, TableFiles table, TypeConflict.Choice choice) {
    this.engine = engine;
    this.table = table;
    this.choice = choice;
  }

  /// The query for the rows of all parts.
  String select(List<TablePart> parts) throws IOException {
    if (parts.size() == 1) {
      return parts.getFirst().select();
    }
    for (TablePart part : parts) {
      SqlType rows = SqlType.ofRows(engine.describe("(" + part.select() + ")"));
      members.add(new Member(part, rows, rows.kinds(), new HashMap<>()));
    }
    for (List<String> path :
        members.stream().flatMap(it -> it.kinds().keySet().stream()).distinct().toList()) {
      unifyType(path);
    }
    return union(members);
  }

  /// Builds the UNION as a balanced tree, because DuckDB limits expression depth.
  private static String union(List<Member> members) {
    int half = members.size() / 2;
    return half == 0
        ? members.getFirst().select()
        : "(%s) UNION ALL BY NAME (%s)"
            .formatted(
                union(members.subList(0, half)), union(members.subList(half, members.size())));
  }

  private void unifyType(List<String> path) throws IOException {
    Map<String, List<Member>> byKind = new LinkedHashMap<>();
    for (Member member : members) {
      Optional.ofNullable(member.kinds().get(path))
          .ifPresent(kind -> byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(member));
    }
    // Drop a type if the parts that have it contain no values at this path, but always keep one
    // type. Text is sorted first, so that an entirely empty column keeps a more specific type.
    for (String kind :
        byKind.keySet().stream().sorted(Comparator.comparing(it -> !it.equals(TEXT))).toList()) {
      if (byKind.size() > 1 && isEmpty(kind, byKind.getOrDefault(kind, List.of()), path)) {
        Objects.requireNonNull(byKind.remove(kind))
            .forEach(member -> member.change(path, _ -> "NULL"));
      }
    }
    if (byKind.size() > 1) {
      convert(path, byKind);
    }
  }

  /// Whether the parts in `some`, which all have the type `kind` at `path`, have no values there.
  /// Text that consists only of missing-value markers counts as no values too, provided that a part
  /// of another type has real values. The user then gets a note.
  private boolean isEmpty(String kind, List<Member> some, List<String> path) throws IOException {
    if (!anyValueMatches(some, path, value -> value + " IS NOT NULL")) {
      return true;
    }
    // A CSV column that contains only markers such as NA arrives as text, even after the file was
    // converted to another format. `others` are the parts that have this path with another type.
    List<Member> others =
        members.stream().filter(it -> !it.kinds().getOrDefault(path, TEXT).equals(TEXT)).toList();
    if (!kind.equals(TEXT)
        || anyValueMatches(some, path, value -> "NOT " + CsvTable.missingValueCondition(value))
        || !anyValueMatches(others, path, value -> value + " IS NOT NULL")) {
      return false;
    }
    table
        .notes()
        .accept(
            "%s: column %s has only marks such as 'NA' in some files, which are read as NULL"
                .formatted(table.name().text(), SqlType.formatPath(path)));
    return true;
  }

  /// Whether any value at `path` in these parts satisfies a SQL condition. An ambiguous ("doubted")
  /// column counts as a match without being read, because reading it could stop the query with a
  /// question.
  private boolean anyValueMatches(List<Member> some, List<String> path, UnaryOperator<String> test)
      throws IOException {
    for (Member member : some) {
      // Only the existence of a row matters. `queryPairs` needs two columns, so both are empty.
      String query =
          "SELECT '', '' FROM (%s) WHERE %s LIMIT 1"
              .formatted(member.part().select(), member.rows().anyValueCondition(path, test));
      if (member.part().doubted().contains(path.getFirst())
          || !engine.queryPairs(query).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /// Chooses the common type for `path`, adds any notes about it, and registers a conversion for
  /// each part that has another type.
  private void convert(List<String> path, Map<String, List<Member>> byKind) throws IOException {
    String target = target(path, byKind);
    if (target.equals(TEXT) || target.equals("JSON")) {
      table.notes().accept(TypeConflict.textNote(table.name().text(), SqlType.formatPath(path)));
    }
    if (target.equals("DOUBLE") && byKind.containsKey("FLOAT")) {
      table
          .notes()
          .accept(
              "%s: column %s has 32-bit floats in some files, which are widened by their decimal digits, so 36.6 stays 36.6"
                  .formatted(table.name().text(), SqlType.formatPath(path)));
    }
    byKind.remove(target);
    byKind.forEach((kind, some) ->
        some.forEach(
            member -> member.change(path, value -> converted(value, kind, target, member, path))));
  }

  /// Chooses the type to which all parts convert their values at `path`.
  private String target(List<String> path, Map<String, List<Member>> byKind) throws IOException {
    Set<String> kinds = byKind.keySet();
    if (kinds.stream().anyMatch(NESTED::contains)) {
      return "JSON";
    }
    if (kinds.stream().allMatch(it -> it.matches("DATE|TIMESTAMP.*"))
        || kinds.stream().allMatch(it -> it.matches("TIME(?:[_ ].*)?"))) {
      return commonTimeType(path, byKind);
    }
    if (kinds.stream().allMatch(it -> isNumber(it) || it.equals("BOOLEAN"))) {
      return commonNumericType(path, byKind);
    }
    // If some parts have numbers and the others text, the column can still be numeric. Every text
    // must then be a plain decimal, with no leading zero and at most 15 digits before the point.
    boolean textsAreNumbers =
        choice != TypeConflict.Choice.TEXT
            && kinds.stream().allMatch(it -> isNumber(it) || it.equals(TEXT))
            && hasOnly(byKind, path, "-?(0|[1-9]\\d{0,14})(\\.\\d+)?");
    if (!textsAreNumbers) {
      return TEXT;
    }
    String typeOfTexts = hasOnly(byKind, path, "-?\\d+") ? "BIGINT" : "DOUBLE";
    return widest(kinds.stream().map(it -> it.equals(TEXT) ? typeOfTexts : it).toList());
  }

  /// Chooses the common type of dates and timestamps, or of times of day. It has a time zone if any
  /// part has one. Types that end in `_NS` have nanoseconds, and the others microseconds or less.
  private String commonTimeType(List<String> path, Map<String, List<Member>> byKind)
      throws IOException {
    Set<String> kinds = byKind.keySet();
    boolean zoned = kinds.stream().anyMatch(TypeUnion::isZoned);
    if (zoned
        && !kinds.stream().allMatch(TypeUnion::isZoned)
        && choice == TypeConflict.Choice.TEXT) {
      return TEXT;
    }
    if (kinds.stream().noneMatch(it -> it.startsWith("TIMESTAMP"))) {
      return zoned ? "TIME" + ZONE : "TIME_NS";
    }
    String micros = zoned ? "TIMESTAMP" + ZONE : "TIMESTAMP";
    String nanos = zoned ? "TIMESTAMPTZ_NS" : "TIMESTAMP_NS";
    List<Member> fine = new ArrayList<>();
    List<Member> coarse = new ArrayList<>();
    byKind.forEach((kind, some) -> (kind.endsWith(NANOS) ? fine : coarse).addAll(some));
    // Prefer microseconds unless a value really has nanoseconds. The type alone doesn't show that,
    // because pandas uses nanoseconds even for whole seconds. Microsecond timestamps reach the year
    // 9999, and DuckDB has more functions for them.
    if (!anyValueMatches(fine, path, value -> "epoch_ns(" + value + ") % 1000 <> 0")) {
      return micros;
    }
    // Nanosecond timestamps cover only the years 1678 to 2261. If another part has a value outside
    // them, apply the user's answer. Without an answer, `converted` asks when that value is read.
    if (choice != TypeConflict.Choice.ASK
        && anyValueMatches(coarse, path, value -> overflows(value, nanos))) {
      return choice == TypeConflict.Choice.TEXT ? TEXT : micros;
    }
    return nanos;
  }

  private static String overflows(String value, String target) {
    return "%1$s IS NOT NULL AND try_cast(%1$s AS %2$s) IS NULL".formatted(value, target);
  }

  private static boolean isZoned(String kind) {
    return kind.endsWith(ZONE) || kind.equals("TIMESTAMPTZ_NS");
  }

  /// Whether all text values at `path` either match `pattern` or stand for a missing value.
  private boolean hasOnly(Map<String, List<Member>> byKind, List<String> path, String pattern)
      throws IOException {
    return !anyValueMatches(
        byKind.getOrDefault(TEXT, List.of()),
        path,
        value ->
            "NOT (regexp_full_match(%s, '%s') OR %s)"
                .formatted(value, pattern, CsvTable.missingValueCondition(value)));
  }

  /// Returns the widest numeric type. If a value doesn't fit it and the user has answered the
  /// `types` question, returns text or DOUBLE instead. Without an answer, [#converted] asks.
  private String commonNumericType(List<String> path, Map<String, List<Member>> byKind)
      throws IOException {
    String widest = widest(byKind.keySet());
    for (var some : byKind.entrySet()) {
      if (choice != TypeConflict.Choice.ASK
          && anyValueMatches(
              some.getValue(), path, value -> isLossyCast(value, some.getKey(), widest))) {
        return choice == TypeConflict.Choice.TEXT ? TEXT : "DOUBLE";
      }
    }
    return widest;
  }

  /// Returns the common numeric type. FLOAT is widened to DOUBLE, because DuckDB would otherwise
  /// squeeze integers into FLOAT's 24 bits.
  private String widest(Collection<String> kinds) throws IOException {
    // Let DuckDB choose: put a NULL of each type into a list, and ask for the type of its elements.
    String values =
        kinds.stream()
            .filter(kind -> !kind.equals("BOOLEAN"))
            .map(kind -> "NULL::" + kind)
            .collect(joining(", "));
    return engine
        .queryPairs("SELECT typeof([" + values + "][1]), ''")
        .getFirst()
        .getKey()
        .replace("FLOAT", "DOUBLE");
  }

  /// Returns the SQL expression that converts `value` from the type `kind` to `target`. If the user
  /// hasn't answered the `types` question, the expression stops the query with that question when
  /// it meets a value that the conversion might change.
  private String converted(
      String value, String kind, String target, Member member, List<String> path) {
    Function<TypeConflict, String> question =
        it -> it.question(member.part().file(), SqlType.formatPath(path));
    boolean asks = choice == TypeConflict.Choice.ASK;
    String cast = cast(value, kind, target);
    // `valueOrQuestion(condition, question, value)` yields `value` unless the condition holds.
    if (kind.equals("BLOB")) {
      // A cast to text writes some bytes as `\x` escapes, so the text is longer than the data.
      // `decode` reads the bytes as UTF-8 instead.
      String text =
          switch (choice) {
            case ASK ->
                TablePart.valueOrQuestion(
                    "strlen(%1$s::VARCHAR) <> octet_length(%1$s)".formatted(value),
                    question.apply(TypeConflict.BYTES),
                    value + "::VARCHAR");
            case CONVERT -> "coalesce(try(decode(%1$s)), %1$s::VARCHAR)".formatted(value);
            case TEXT -> value + "::VARCHAR";
          };
      return target.equals("JSON") ? "to_json(" + text + ")" : text;
    }
    if (target.equals("JSON")) {
      return "to_json(" + value + ")";
    }
    if (kind.equals(TEXT)) {
      // The texts are all numbers, apart from markers such as NA, which become NULL.
      String number =
          "CASE WHEN NOT %s THEN %s END".formatted(CsvTable.missingValueCondition(value), cast);
      return asks
          ? TablePart.valueOrQuestion(
              value + " IS NOT NULL", question.apply(TypeConflict.QUOTED), number)
          : number;
    }
    if (asks && isZoned(target) && !isZoned(kind)) {
      return TablePart.valueOrQuestion(
          value + " IS NOT NULL", question.apply(TypeConflict.ZONES), cast);
    }
    if (asks && target.endsWith(NANOS)) {
      return TablePart.valueOrQuestion(
          overflows(value, target), question.apply(TypeConflict.RANGE), cast);
    }
    return asks && isNumber(target)
        ? TablePart.valueOrQuestion(
            isLossyCast(value, kind, target), question.apply(TypeConflict.DIGITS), cast)
        : cast;
  }

  private static String cast(String value, String kind, String target) {
    if (target.equals("DOUBLE") && kind.equals("FLOAT")) {
      // A plain cast would turn 36.6 into 36.599998, which fails the test `>= 36.6`.
      return "if(abs(%1$s) < %2$s, %1$s::VARCHAR::DOUBLE, %1$s::DOUBLE)"
          .formatted(value, FLOAT_EXACT_INTEGER_LIMIT);
    }
    if (target.equals("DOUBLE") && kind.startsWith("DECIMAL")) {
      return value + "::VARCHAR::DOUBLE"; // a plain cast may miss the nearest DOUBLE
    }
    if (isZoned(target) && !isZoned(kind) && kind.endsWith(NANOS) != target.endsWith(NANOS)) {
      // Both the zone and the unit change. DuckDB applies the query's time zone only in a cast that
      // keeps the unit, so use two casts, and add the zone while the unit is microseconds.
      String step = kind.endsWith(NANOS) ? kind.replace(NANOS, "") : "TIMESTAMPTZ";
      return value + "::" + step + "::" + target;
    }
    return value + "::" + target;
  }

  /// Returns a SQL condition that is true if a number does not survive a round-trip cast. A decimal
  /// is converted back through its text, because DOUBLE holds 0.1 only as the nearest binary
  /// fraction.
  private static String isLossyCast(String value, String kind, String target) {
    return kind.startsWith("DECIMAL")
        ? "try_cast(try_cast(%1$s::VARCHAR AS %2$s)::VARCHAR AS %3$s) IS DISTINCT FROM %1$s"
            .formatted(value, target, kind)
        : "try_cast(try_cast(%1$s AS %2$s) AS %3$s) IS DISTINCT FROM %1$s"
            .formatted(value, target, kind);
  }

  private static boolean isNumber(String kind) {
    return new Column("", kind).numeric();
  }
}
