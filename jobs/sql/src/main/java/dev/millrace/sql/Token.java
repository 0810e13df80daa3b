package dev.millrace.sql;

import dev.millrace.base.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A token of DuckDB's SQL, and the tokenizer that splits a query into tokens ([#split]).
///
/// @param value a word in lower case, a quoted text without its quotes, or one other character
/// @param end the offset just after the token
record Token(Kind kind, String value, int start, int end) {
  enum Kind {
    /// An unquoted keyword or name, or a run of digits.
    WORD,
    /// A string literal, such as `'text'`.
    STRING,
    /// A name in double quotes.
    IDENTIFIER,
    /// Any other single character.
    SYMBOL
  }

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_$]*");
  private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$(?:[A-Za-z_]\\w*)?\\$");

  /// Matches white space or a `--` comment.
  private static final Pattern SPACE = Pattern.compile("[\\s\\p{Z}\\uFEFF]+|--[^\\r\\n]*");

  /// Whether the token is this keyword or symbol.
  boolean is(String text) {
    return keyword().equals(text);
  }

  /// The text of a word or a symbol. It is empty for a quoted token.
  String keyword() {
    return kind == Kind.WORD || kind == Kind.SYMBOL ? value : "";
  }

  /// The token's text in lower case, as a possible function or column name. It is empty for a
  /// string literal.
  String name() {
    return kind == Kind.STRING ? "" : value.toLowerCase(Locale.ROOT);
  }

  /// The tokens of a text, without its comments.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when a quote or a comment does not end
  static List<Token> split(String sql) {
    List<Token> tokens = new ArrayList<>();
    Matcher space = SPACE.matcher(sql);
    for (int at = 0; at < sql.length(); ) {
      if (space.region(at, sql.length()).lookingAt()) {
        at = space.end();
      } else if (sql.startsWith("/*", at)) {
        at = commentEnd(sql, at);
      } else {
        tokens.add(readToken(sql, at));
        at = tokens.getLast().end();
      }
    }
    return tokens;
  }

  /// Replaces tokens in a query's text.
  ///
  /// @param replacements the new text for each token, which must iterate in the order in which the
  ///   tokens appear
  static String replace(String sql, Map<Token, String> replacements) {
    // Work backwards, so that a replacement doesn't shift the offsets of the remaining tokens.
    var text = new StringBuilder(sql);
    List.copyOf(replacements.entrySet())
        .reversed()
        .forEach(it -> text.replace(it.getKey().start(), it.getKey().end(), it.getValue()));
    return text.toString();
  }

  /// Reads the token that begins at `start`. Besides `'text'`, a string can be written `e'text'`,
  /// which allows backslash escapes, or between dollar quotes, as in `$tag$text$tag$`.
  private static Token readToken(String sql, int start) {
    char first = sql.charAt(start);
    // Test for the prefix `e'` or `E'`.
    boolean escapes = sql.regionMatches(/* ignoreCase= */ true, start, "e'", 0, 2);
    if (escapes || first == '\'' || first == '"') {
      return quoted(sql, start, escapes);
    }
    Matcher match = (first == '$' ? DOLLAR_QUOTE : WORD).matcher(sql).region(start, sql.length());
    if (!match.lookingAt()) {
      return new Token(Kind.SYMBOL, String.valueOf(first), start, start + 1);
    }
    if (first != '$') {
      return new Token(Kind.WORD, match.group().toLowerCase(Locale.ROOT), start, match.end());
    }
    // The match is an opening dollar quote. The string ends where the same tag appears again.
    int close = sql.indexOf(match.group(), match.end());
    if (close < 0) {
      throw unclosed("quote", sql, start);
    }
    return new Token(
        Kind.STRING, sql.substring(match.end(), close), start, close + match.group().length());
  }

  private static Token quoted(String sql, int start, boolean escapes) {
    int at = escapes ? start + 1 : start;
    char quote = sql.charAt(at++);
    var value = new StringBuilder();
    while (at < sql.length()) {
      char next = sql.charAt(at++);
      // The first branch handles a two-character escape, and keeps only its second character. An
      // escape is a doubled quote or, in `e'…'`, a backslash followed by any character.
      if (at < sql.length()
          && (next == quote ? sql.charAt(at) == quote : escapes && next == '\\')) {
        value.append(sql.charAt(at++));
      } else if (next == quote) {
        return new Token(quote == '"' ? Kind.IDENTIFIER : Kind.STRING, value.toString(), start, at);
      } else {
        value.append(next);
      }
    }
    throw unclosed("quote", sql, start);
  }

  /// Returns the offset just after a block comment. Block comments can be nested.
  private static int commentEnd(String sql, int start) {
    for (int at = start, depth = 0; at < sql.length(); ) {
      int change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
      depth += change;
      at += change == 0 ? 1 : 2;
      if (depth == 0) {
        return at;
      }
    }
    throw unclosed("comment", sql, start);
  }

  private static MillraceException unclosed(String what, String sql, int start) {
    return QueryText.invalid(
        "the "
            + what
            + " in line "
            + sql.substring(0, start + 1).lines().count()
            + " is not closed",
        "close it");
  }
}
