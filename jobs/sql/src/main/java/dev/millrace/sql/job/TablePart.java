package dev.millrace.sql.job;

import dev.millrace.sql.SqlQuotes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Files of one table that are read together, because their columns agree in their types.
///
/// @param file the label of its first file, for messages
/// @param select the query for its rows
/// @param doubted the columns, in lower case, that may ask a question when they are read
record TablePart(String file, String select, Set<String> doubted) {
  /// Puts files into few groups, in each of which a path has one kind of value.
  ///
  /// @param files by the [SqlType#kinds] of their rows
  static <T> List<List<T>> groups(Map<Map<List<String>, String>, List<T>> files) {
    List<Map<List<String>, String>> kinds = new ArrayList<>();
    List<List<T>> groups = new ArrayList<>();
    files.forEach((own, alike) -> {
      int at = 0;
      while (at < groups.size() && !agree(own, kinds.get(at))) {
        at++;
      }
      if (at == groups.size()) {
        kinds.add(new HashMap<>());
        groups.add(new ArrayList<>());
      }
      kinds.get(at).putAll(own);
      groups.get(at).addAll(alike);
    });
    return groups;
  }

  private static boolean agree(Map<List<String>, String> one, Map<List<String>, String> other) {
    return one.entrySet().stream()
        .allMatch(it -> other.getOrDefault(it.getKey(), it.getValue()).equals(it.getValue()));
  }

  /// A value that stops the query with a question when a condition holds. So a doubt stops only
  /// queries that use its column.
  static String asking(String condition, String question, String value) {
    return "CASE WHEN %s THEN %s ELSE %s END".formatted(condition, SqlQuotes.ask(question), value);
  }
}
