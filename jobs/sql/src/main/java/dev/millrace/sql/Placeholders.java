package dev.millrace.sql;

import dev.millrace.base.MillraceException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Turns the placeholders of a query into reads of the engine's variables. Unlike the parameters of
/// a prepared statement, these work in each statement of a query, also in views and macros.
final class Placeholders {
  private Placeholders() {}

  /// Returns the query with each `?`, `$1` and `$name` replaced by a variable lookup. No parameter
  /// value is ever inserted into the text.
  ///
  /// @throws MillraceException INVALID_ARGUMENT unless placeholders and parameters match
  static String replace(String sql, List<Parameter> parameters) {
    Map<String, Parameter> byName = new HashMap<>();
    Set<String> unused = new LinkedHashSet<>();
    for (Parameter parameter : parameters) {
      byName.put(parameter.name(), parameter);
      if (!unused.add(parameter.name())) {
        throw Parameter.invalid(parameter.name(), "it is given twice: give it once");
      }
    }
    var text = new StringBuilder();
    List<Token> tokens = Token.split(sql);
    int copied = 0;
    int position = 0;
    for (int i = 0; i < tokens.size(); i++) {
      Token mark = tokens.get(i);
      // Whether the next token is attached to this one as its name or number, as in `$name`, `$1`
      // or `?1`. A bare `?` takes the next position instead.
      boolean hasNameOrNumber =
          i + 1 < tokens.size()
              && tokens.get(i + 1).start() == mark.end()
              && tokens.get(i + 1).kind() == Token.Kind.WORD
              && (mark.is("$") || tokens.get(i + 1).value().matches("\\d+"));
      if (mark.is("?") || (mark.is("$") && hasNameOrNumber)) {
        Token last = hasNameOrNumber ? tokens.get(i + 1) : mark;
        String name = hasNameOrNumber ? last.value() : Integer.toString(++position);
        Parameter parameter = byName.get(name);
        if (parameter == null) {
          throw Parameter.invalid(name, "it has no value: give one for each placeholder");
        }
        if (i > 0
            && (tokens.get(i - 1).is("from") || tokens.get(i - 1).is("join"))
            && parameter.value().orElse("").startsWith(StoredName.SCHEME)) {
          throw Parameter.invalid(
              name, "a parameter can't be used as a file name: put the name directly in the query");
        }
        unused.remove(name);
        text.append(sql, copied, mark.start());
        text.append(" getvariable(").append(SqlQuotes.string(parameter.variable())).append(')');
        copied = last.end();
      }
    }
    if (!unused.isEmpty()) {
      throw Parameter.invalid(
          unused.iterator().next(),
          "the query has no placeholder for it: write ? or $name there, without quotes");
    }
    return text.append(sql, copied, sql.length()).toString();
  }
}
