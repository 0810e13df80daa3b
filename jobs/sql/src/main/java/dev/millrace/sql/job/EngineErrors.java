package dev.millrace.sql.job;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.sql.QueryPosition;
import dev.millrace.sql.engine.Engine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Turns DuckDB's messages into failures of a task, with a remedy that works here.
final class EngineErrors {
  private static final int MAX_CHARS = 800;

  /// What the driver puts before the message.
  private static final Pattern WRAPPER = Pattern.compile("(?s)^.*?pending query result\\s*Error: ");

  /// The line that DuckDB quotes, and the marks below it.
  private static final Pattern EXCERPT = Pattern.compile("(?m)^LINE \\d+: (.*)\\n( *)(\\^+)");

  /// The most common mistakes in plain words.
  private static final List<Map.Entry<Pattern, String>> MISTAKES =
      List.of(
          mistake(
              "Referenced column (\".*?\") (?:was )?not found.*Candidate bindings: (.*)",
              "there is no column $1: the closest names are $2; use single quotes for text values"),
          mistake(
              "column (\".*?\") must appear in the GROUP BY.*",
              "column $1 has several values in a group: add it to GROUP BY, or put it into a function such as avg() or max()"),
          mistake(
              "syntax error at or near (\".*\")",
              "syntax error near $1: check the keywords, commas and quotes at and just before this point"),
          mistake(
              "Function with name (\\S+) does not exist! Did you mean (\".*\").*",
              "there is no function $1: did you mean $2?"),
          mistake(
              "Table with name (\\S+) does not exist.*",
              "there is no table $1: put the full file name in single quotes, as in 'mr://BUCKET/KEY'"));

  private EngineErrors() {}

  private static Map.Entry<Pattern, String> mistake(String pattern, String words) {
    return Map.entry(
        Pattern.compile("^(?:Binder|Parser|Catalog) Error: .*?" + pattern + "$"), words);
  }

  /// Whether a query has failed for want of the column `filename`.
  static boolean missesFilename(Engine.Failure failure) {
    // house: DuckDB gives only words, from a process without a locale
    return String.valueOf(failure.getMessage())
        .lines()
        .anyMatch(line -> line.matches("(?i).*(?:Binder|Parser) Error: .*filename.*"));
  }

  static MillraceException explain(Engine.Failure failure, String sql) {
    // house: DuckDB gives only words, from a process without a locale
    String message = WRAPPER.matcher(String.valueOf(failure.getMessage())).replaceFirst("");
    // house: the same holds for the texts of its C library
    if (message.contains("No space left on device")
        || message.contains("max_temp_directory_size")) {
      return new MillraceException(
          ErrorCode.LIMIT_HIT, "sql: its scratch space is full: allow more with --scratch");
    }
    if (message.startsWith("Out of Memory Error")) {
      return new MillraceException(
          ErrorCode.LIMIT_HIT, "sql: it needs more memory: allow more with --memory");
    }
    // After an empty line, DuckDB quotes the statement with what was put around the query.
    String reason =
        Text.printable(
            message.split("\\n\\n|\\nLINE \\d", 2)[0].strip().replaceAll("\\s+", " "), MAX_CHARS);
    if (reason.contains("--answer")) {
      return new MillraceException(
          ErrorCode.BAD_INPUT, reason.replaceFirst("^Invalid Input Error: ", ""));
    }
    String words =
        MISTAKES.stream()
            .filter(mistake -> mistake.getKey().matcher(reason).matches())
            .map(mistake -> mistake.getKey().matcher(reason).replaceFirst(mistake.getValue()))
            .findFirst()
            .orElseGet(() -> reason + ": " + remedy(message));
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "sql: " + place(message, sql).map(place -> place + ": ").orElse("") + words);
  }

  private static Optional<QueryPosition> place(String message, String sql) {
    Matcher excerpt = EXCERPT.matcher(message);
    if (!excerpt.find()) {
      return Optional.empty();
    }
    int at = excerpt.group(2).length() - (excerpt.start(1) - excerpt.start());
    return QueryPosition.find(sql, excerpt.group(1), at, excerpt.group(3).length());
  }

  private static String remedy(String message) {
    if (message.startsWith("Permission Error") || message.contains("No files found")) {
      return "a query can only read stored files given in full as 'mr://BUCKET/KEY', and local files whose paths appear literally in a 'millrace sql' query";
    }
    if (message.contains("negative intervals") || message.contains("(INTERVAL)")) {
      return "epoch(COLUMN) gives the seconds of an interval";
    }
    if (message.startsWith("Binder Error") && message.contains("TIMESTAMPTZ_NS")) {
      return "few functions accept nanoseconds with a time zone, so write COLUMN::timestamptz";
    }
    if (message.contains(" extension")) {
      return "extensions can't be loaded here";
    }
    return message.startsWith("Binder Error") && message.contains("VARCHAR")
        ? "if a column is text, \"describe 'mr://BUCKET/KEY'\" says why, and try_cast(COLUMN as double) gives its numbers; decimal commas need replace(COLUMN, ',', '.') first"
        : "correct the query or its files";
  }
}
