package dev.millrace.sql.job;

import dev.millrace.sql.SqlQuotes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A group of a SQL table's files that are read together, because their column types agree.
///
/// @param file the name of the first file, for use in messages
/// @param select the query for the group's rows
/// @param doubted the lower-case names of the ambiguous columns. Reading such a column may stop the
///   query with a question for the user
record TablePart(String file, String select, Set<String> doubted) {
  /// Packs files into a small number of groups, such that each column or nested field has only one
  /// type within a group. Files join the first group that they don't contradict, even if they have
  /// other columns. For example, files with the columns `(a BIGINT)` and `(a BIGINT, b DATE)` share
  /// a group, but a file with `(a VARCHAR)` starts a new one.
  ///
  /// @param files the files, keyed by their schema ([SqlType#kinds]). A schema maps the path of
  ///   each column or nested field to the name of its type
  static <T> List<List<T>> groups(Map<Map<List<String>, String>, List<T>> files) {
    List<Map<List<String>, String>> kinds = new ArrayList<>();
    List<List<T>> groups = new ArrayList<>();
    files.forEach((fileKinds, filesWithKinds) -> {
      int at = 0;
      while (at < groups.size() && !agree(fileKinds, kinds.get(at))) {
        at++;
      }
      if (at == groups.size()) {
        kinds.add(new HashMap<>());
        groups.add(new ArrayList<>());
      }
      kinds.get(at).putAll(fileKinds);
      groups.get(at).addAll(filesWithKinds);
    });
    return groups;
  }

  private static boolean agree(Map<List<String>, String> one, Map<List<String>, String> other) {
    return one.entrySet().stream()
        .allMatch(it -> other.getOrDefault(it.getKey(), it.getValue()).equals(it.getValue()));
  }

  /// Returns an expression that yields `value`, or stops the query with a question if `condition`
  /// holds. An ambiguity therefore stops only the queries that use its column.
  static String valueOrQuestion(String condition, String question, String value) {
    return "CASE WHEN %s THEN %s ELSE %s END"
        .formatted(condition, SqlQuotes.raiseQuestion(question), value);
  }
}
