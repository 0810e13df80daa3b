package dev.millrace.sql;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Rewrites references to columns whose names differ only in case. If a file has both `t` and `T`,
/// its reader renames the second to `T_1`. A reference to `"T"` must then be redirected to `T_1`,
/// because DuckDB would silently choose `t`.
public final class ColumnReferences {
  private ColumnReferences() {}

  /// Returns the statement with its column references replaced by the new names.
  ///
  /// @param renamed maps each name as written in the files to its new name
  /// @param namesAreUnambiguous whether it is known that those names can't belong to another table
  ///   or to a struct
  /// @throws MillraceException BAD_INPUT if a name is ambiguous
  public static String resolve(
      String statement, Map<String, String> renamed, boolean namesAreUnambiguous) {
    if (renamed.isEmpty()) {
      return statement;
    }
    List<Token> tokens = Token.split(statement);
    Set<String> aliases = new HashSet<>();
    Map<Token, String> replacements = new LinkedHashMap<>();
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      String written =
          token.kind() == Token.Kind.WORD
              ? statement.substring(token.start(), token.end())
              : token.value();
      String name = renamed.get(written);
      // A name after AS defines an alias. Any other renamed name is a column reference, unless it
      // is a string literal or a function call. It is ambiguous if it could also mean something
      // else: another table's column, an earlier alias, or the new name of another column.
      if (tokens.get(i - 1).is("as")) {
        aliases.add(written);
      } else if (name != null
          && token.kind() != Token.Kind.STRING
          && !(i + 1 < tokens.size() && tokens.get(i + 1).is("("))) {
        if (!namesAreUnambiguous || aliases.contains(written) || renamed.containsValue(written)) {
          throw new MillraceException(
              ErrorCode.BAD_INPUT,
              "sql: the name %s is ambiguous, because a file has columns that differ only in case: use %s for that file's column, and change the case of the name where it means something else"
                  .formatted(Text.printable(written), Text.printable(SqlQuotes.identifier(name))));
        }
        replacements.put(token, SqlQuotes.identifier(name));
      }
    }
    return Token.replace(statement, replacements);
  }
}
