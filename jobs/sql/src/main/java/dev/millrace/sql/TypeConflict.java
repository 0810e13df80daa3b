package dev.millrace.sql;

import java.util.stream.Stream;

/// The reasons why a column's values may have no common type that can hold them all without loss. A
/// conflict stops a query that reads the affected values with a question, which the user settles
/// with [Answers.Question#TYPES] for any file format.
public enum TypeConflict {
  ZONES(
      "some of its times have a zone, and others have none",
      "give them the query's zone, UTC by default"),
  DIGITS("no numeric type can hold all of its values exactly", "round them"),
  RANGE(
      "some of its times have nanoseconds, and others lie outside the years 1678 to 2261",
      "round them to microseconds"),
  BYTES(
      "some files have binary data in it, and others don't",
      "read it as UTF-8 where that is valid"),
  QUOTED("some files have its numbers as text", "read them as numbers");

  /// How the user chose to resolve type conflicts.
  public enum Choice {
    ASK,
    TEXT,
    CONVERT;

    /// Returns the choice for a table. An answer for any of its files applies to the whole table.
    public static Choice of(Answers answers, Stream<String> labels) {
      return labels
          .flatMap(label -> answers.answerFor(Answers.Question.TYPES, label).stream())
          .findFirst()
          .map(word -> word.equals("text") ? TEXT : CONVERT)
          .orElse(ASK);
    }
  }

  private final String why;
  private final String conversion;

  /// @param why the description of the conflict in the question
  /// @param conversion what the answer `types=convert` does to the values
  TypeConflict(String why, String conversion) {
    this.why = why;
    this.conversion = conversion;
  }

  public String question(String file, String column) {
    return "%s: column %s: %s: add --answer types=convert (%s) or types=text"
        .formatted(file, column, why, conversion);
  }

  /// Returns the note for a column that is read as text because its type differs between files.
  public static String textNote(String table, String column) {
    return "%s: column %s is text, because its type differs between the files"
        .formatted(table, column);
  }
}
