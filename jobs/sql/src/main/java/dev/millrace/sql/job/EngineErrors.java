package dev.millrace.sql.job;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.sql.QueryPosition;
import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.engine.Engine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates DuckDB's error messages into task failures, with advice that applies to Millrace.
///
/// A message has the form `CLASS Error: REASON`, and may quote the query and the data. Every
/// pattern that classifies an error must therefore be anchored at the start of the message.
/// Otherwise, text supplied by the user could trigger it.
final class EngineErrors {
  private static final int MAX_CHARS = 800;

  /// Matches the prefix that the JDBC driver adds to DuckDB's message.
  private static final Pattern WRAPPER =
      Pattern.compile("^[\\w.: ]*?pending query result\\s*Error: ");

  /// Matches the line that DuckDB quotes and the carets below it. The groups are the quoted text,
  /// the spaces before the carets, and the carets.
  private static final Pattern EXCERPT = Pattern.compile("(?m)^LINE \\d+: (.*)\\n( *)(\\^+)");

  /// Patterns for the most common mistakes in queries, each with a plain explanation that replaces
  /// DuckDB's message. `$1` and `$2` refer to the pattern's groups.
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

  private static final String INVALID_INPUT = "Invalid Input Error: ";

  private static final Pattern MISSING_FILENAME =
      Pattern.compile("(?i)(?:Binder|Parser) Error: .*filename");

  /// Matches the errors for a full scratch space: DuckDB has reached `max_temp_directory_size`, or
  /// the disk has refused a write. The message has no error class if it comes from Java, when the
  /// engine's process copies a file to the scratch space.
  private static final Pattern SCRATCH_FULL =
      Pattern.compile(
          "Out of Memory Error: failed to offload data block|(?:(?:IO|FATAL|TransactionContext) Error: (?:Could not|Cannot|Failed to) .*: )?No space left on device");

  /// Matches the start of an error about mismatched types. (The *binder* is the part of DuckDB that
  /// resolves names and types.) `REMEDIES` appends the name of a type that the error must mention.
  private static final String TYPE_ERROR =
      "Binder Error: (?:No function matches|Could not choose a best candidate|Cannot (?:compare|mix|combine|deduce|create a list)|Unsupported|Mismatched).*";

  /// Patterns for the start of a DuckDB message, each with the advice that is appended to it.
  private static final List<Map.Entry<Pattern, String>> REMEDIES =
      List.of(
          remedy(
              "Permission Error|IO Error: No files found",
              "a query can only read stored files given in full as 'mr://BUCKET/KEY', and local files whose paths appear literally in a 'millrace sql' query"),
          remedy(
              "[\\w ]+ Error: [\\w ]*negative intervals|" + TYPE_ERROR + "\\(INTERVAL\\)",
              "epoch(COLUMN) gives the seconds of an interval"),
          remedy(
              TYPE_ERROR + "TIMESTAMPTZ_NS",
              "few functions accept nanoseconds with a time zone, so write COLUMN::timestamptz"),
          remedy(
              "(?:Missing Extension|Extension Autoloading) Error|[\\w ]+ Error: [\\w ]* extension|Catalog Error: .* is not in the catalog, but it exists in the \\w+ extension",
              "extensions can't be loaded here"),
          remedy(
              TYPE_ERROR + "(?:VARCHAR|\\(JSON)",
              "if a column is text, \"describe 'mr://BUCKET/KEY'\" says why, and try_cast(COLUMN as double) gives its numbers; decimal commas need replace(COLUMN, ',', '.') first"));

  private EngineErrors() {}

  private static Map.Entry<Pattern, String> remedy(String start, String words) {
    return Map.entry(Pattern.compile(start), words);
  }

  private static Map.Entry<Pattern, String> mistake(String pattern, String words) {
    return Map.entry(
        Pattern.compile("^(?:Binder|Parser|Catalog) Error: [\\w ]*?" + pattern + "$"), words);
  }

  /// Whether a query failed because the `filename` column was missing.
  static boolean isMissingFilenameColumn(Engine.Failure failure) {
    return MISSING_FILENAME.matcher(unwrapped(failure)).lookingAt();
  }

  static String unwrapped(Engine.Failure failure) {
    // NOLINT: matching on message text is allowed: DuckDB gives only text, never localized
    String message = String.valueOf(failure.getMessage());
    return WRAPPER.matcher(message).replaceFirst("");
  }

  /// Translates one message. Some errors are raised by SQL that Millrace itself has generated, and
  /// have the marker `SqlQuotes.QUESTION` after the error class. If such an error mentions
  /// `--answer`, it asks the user how to read an ambiguous file, and is passed on without advice.
  ///
  /// @param message DuckDB's message without the driver's prefix, so that it begins with the error
  ///   class
  static MillraceException explain(String message, String sql) {
    if (SCRATCH_FULL.matcher(message).lookingAt()) {
      return limit("scratch", "its scratch space is full");
    }
    if (message.startsWith("Out of Memory Error")) {
      return limit("memory", "it needs more memory");
    }
    // Drop the text after the first empty line. It quotes the statement, including the SQL that
    // Millrace wrapped around the query.
    String firstParagraph =
        message.split("\\n\\n|\\nLINE \\d", 2)[0].strip().replaceAll("\\s+", " ");
    boolean isMillraceQuestion = firstParagraph.startsWith(INVALID_INPUT + SqlQuotes.QUESTION);
    String reason =
        Text.printable(
            isMillraceQuestion
                ? firstParagraph.replaceFirst(SqlQuotes.QUESTION, "")
                : firstParagraph,
            MAX_CHARS);
    if (isMillraceQuestion && reason.contains("--answer")) {
      return question(reason.substring(INVALID_INPUT.length()));
    }
    String words =
        MISTAKES.stream()
            .filter(mistake -> mistake.getKey().matcher(reason).matches())
            .map(mistake -> mistake.getKey().matcher(reason).replaceFirst(mistake.getValue()))
            .findFirst()
            .orElseGet(() -> reason + ": " + remedyFor(message));
    return queryError(words, message, sql);
  }

  /// Returns the error that asks the user how to read a file.
  static MillraceException question(String text) {
    return new MillraceException(ErrorCode.BAD_INPUT, Text.printable(text, MAX_CHARS))
        .with(ErrorInfo.REASON, "question");
  }

  /// Returns the error for a mistake in the query, at the position that DuckDB's message marks.
  static MillraceException queryError(String words, String message, String sql) {
    Optional<QueryPosition> position = findPosition(message, sql);
    return new MillraceException(
            ErrorCode.BAD_INPUT, "sql: " + position.map(it -> it + ": ").orElse("") + words)
        .withDetails(position.map(QueryPosition::details).orElse(Map.of()))
        .with(ErrorInfo.REASON, "sql-error");
  }

  private static MillraceException limit(String resource, String why) {
    return new MillraceException(
            ErrorCode.LIMIT_HIT, "sql: " + why + ": allow more with --" + resource)
        .with(ErrorInfo.REASON, resource + "-limit");
  }

  /// Locates the text that DuckDB has marked with carets in the user's query.
  private static Optional<QueryPosition> findPosition(String message, String sql) {
    Matcher excerpt = EXCERPT.matcher(message);
    if (!excerpt.find()) {
      return Optional.empty();
    }
    // The carets' offset in the quoted text is their indentation, less the width of `LINE n: `.
    int at = excerpt.group(2).length() - (excerpt.start(1) - excerpt.start());
    return QueryPosition.find(sql, excerpt.group(1), at, excerpt.group(3).length());
  }

  private static String remedyFor(String message) {
    return REMEDIES.stream()
        .filter(remedy -> remedy.getKey().matcher(message).lookingAt())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("correct the query or its files");
  }
}
