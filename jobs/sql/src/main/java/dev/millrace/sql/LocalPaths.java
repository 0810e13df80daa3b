package dev.millrace.sql;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Distinguishes local file paths in a query from the names of tables that the query itself
/// defines. Immutable.
final class LocalPaths {
  /// Text that contains a dot, a slash or a star, and is not a URL.
  private static final Pattern PATH = Pattern.compile("(?s)(?!\\w+://).*[./*].*");

  /// A name in double quotes is usually an identifier, so it needs a known file extension.
  private static final Pattern DATA_FILE =
      Pattern.compile("(?is).*\\.(?:[ct]sv|xlsx|parquet|jsonl?|ndjson)(?:\\.\\w+)?");

  /// The lower-case names of the tables and views that the query defines with `CREATE` or `WITH`.
  private final Set<String> defined = new HashSet<>();

  LocalPaths(List<Token> query) {
    // Token `i` is a defined name if it follows a word such as TABLE or WITH, or a comma, and is
    // itself followed by a column list or by AS and a query. Examples are `CREATE TABLE t (a INT)`
    // and `WITH t AS (SELECT 1), u AS NOT MATERIALIZED (SELECT 2)`.
    for (int i = 1; i + 2 < query.size(); i++) {
      if (query.get(i - 1).keyword().matches("table|view|exists|with|recursive|,")
          && (query.get(i + 1).is("(")
              || (query.get(i + 1).is("as")
                  && query
                      .get(i + 2)
                      .keyword()
                      .matches("\\(|select|from|with|values|materialized|not")))) {
        defined.add(query.get(i).value().toLowerCase(Locale.ROOT));
      }
    }
  }

  /// Whether a token is a local path, given that it stands where a table or a file is expected.
  boolean isLocalPath(Token token) {
    return (token.kind() == Token.Kind.STRING || DATA_FILE.matcher(token.value()).matches())
        && PATH.matcher(token.value()).matches()
        && !defined.contains(token.value().toLowerCase(Locale.ROOT));
  }
}
