package dev.millrace.sql;

import static java.util.stream.Collectors.joining;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Rewrites an SQL statement so that `*` leaves out the `filename` column of stored tables, which
/// gives each row's source file. DuckDB's own file readers hide that column from `*`, but a stored
/// table is a view, and a view can't hide a column. Each instance rewrites one statement.
///
/// For example, if `visits` is a stored table, the first statement becomes the second:
///
/// ```
/// SELECT * FROM visits v
/// SELECT * EXCLUDE ("v".filename) FROM visits v
/// ```
///
/// Stars and table aliases are collected separately for each SELECT, so a subquery excludes only
/// the columns of its own tables. An existing EXCLUDE list is extended, and `count(*)` and
/// multiplications are left alone.
final class HiddenFilename {
  /// The words that can follow a table, and are not its alias.
  private static final Set<String> NON_ALIAS_KEYWORDS =
      Set.of(
          ("join left right inner full cross natural positional asof semi anti on using where group having order limit"
                  + " offset fetch qualify window union except intersect select pivot unpivot tablesample returning")
              .split(" "));

  /// The scanner's state for one SELECT, or for other text between brackets.
  private static final class Block {
    /// The token indexes of the stars that select columns.
    final List<Integer> stars = new ArrayList<>();

    /// The aliases of the tables whose `filename` column must be hidden.
    final List<String> aliases = new ArrayList<>();

    /// The index of the first FROM, or -1 if there is none.
    int fromTokenIndex = -1;

    boolean hasSelectOrUpdate;
    boolean hasNaturalJoin;
  }

  private final List<Token> tokens;

  /// The texts to insert, by character offset. They are applied from the end of the statement
  /// backwards, so that the offsets stay valid.
  private final TreeMap<Integer, String> insertions = new TreeMap<>();

  private HiddenFilename(List<Token> tokens) {
    this.tokens = tokens;
  }

  /// Returns the rewritten statement, whose line numbers are unchanged.
  ///
  /// @param tableTokens the indexes of the tokens that name stored tables
  /// @param names the tables to which a `filename` column was added
  static String rewrite(String statement, Set<Integer> tableTokens, Set<String> names) {
    if (names.isEmpty()) {
      return statement;
    }
    var rewriter = new HiddenFilename(Token.split(statement));
    rewriter.scan(tableTokens, names);
    var text = new StringBuilder(statement);
    rewriter.insertions.descendingMap().forEach(text::insert);
    return text.toString();
  }

  private void scan(Set<Integer> tableTokens, Set<String> names) {
    Deque<Block> blocks = new ArrayDeque<>(List.of(new Block()));
    for (int i = 0; i < tokens.size(); i++) {
      Block block = blocks.element();
      switch (keyword(i)) {
        case "(", "[" -> blocks.push(new Block());
        case ")", "]" -> close(blocks.pop(), blocks.element());
        case "union", "except", "intersect" -> {
          rewriteBlock(blocks.pop());
          blocks.push(new Block());
        }
        case "select", "update" -> block.hasSelectOrUpdate = true;
        case "from" -> block.fromTokenIndex = block.fromTokenIndex < 0 ? i : block.fromTokenIndex;
        case "natural" -> block.hasNaturalJoin = true;
        case "*" -> {
          if (isStar(i)) {
            block.stars.add(i);
          }
        }
        default -> {
          if (tableTokens.contains(i) && names.contains(tokens.get(i).value())) {
            block.aliases.add(alias(i));
          }
        }
      }
    }
    rewriteBlock(blocks.pop());
  }

  /// Closes a bracketed block. Unless it is a subquery, its stars and aliases belong to the
  /// enclosing SELECT, as with a bracketed join or `columns(*)`.
  private void close(Block inner, Block outer) {
    if (inner.hasSelectOrUpdate || inner.fromTokenIndex >= 0) {
      rewriteBlock(inner);
    } else {
      outer.stars.addAll(inner.stars);
      outer.aliases.addAll(inner.aliases);
      outer.hasNaturalJoin |= inner.hasNaturalJoin;
    }
  }

  /// Whether the `*` at a token index selects columns, rather than being a multiplication or part
  /// of `count(*)`. The star in `columns(*)` does select columns. The one in `*columns(…)` doesn't:
  /// it is DuckDB's operator that unpacks a list of columns.
  private boolean isStar(int at) {
    return switch (keyword(at - 1)) {
      case "select", "distinct", "all", ",", "." -> !keyword(at + 1).equals("columns");
      case "(" -> keyword(at - 2).equals("columns");
      // Compare `DISTINCT ON (a) * FROM t` with `(a + b) * c`. It is a multiplication unless the
      // next token can't be an operand.
      case ")" -> at + 1 == tokens.size() || keyword(at + 1).matches("from|,|exclude|rename|\\)");
      default -> false;
    };
  }

  /// Returns the alias of the table at a token index (`v` in `visits v`, `visits AS v` or `v:
  /// visits`), or the table's name if it has no alias.
  private String alias(int table) {
    if (keyword(table - 1).equals(":")) {
      return tokens.get(table - 2).value();
    }
    int next = keyword(table + 1).equals("as") ? table + 2 : table + 1;
    boolean hasAlias =
        next < tokens.size()
            && tokens.get(next).kind() != Token.Kind.SYMBOL
            && !NON_ALIAS_KEYWORDS.contains(keyword(next));
    return tokens.get(hasAlias ? next : table).value();
  }

  /// Records the insertions for one SELECT, once all of it has been scanned.
  private void rewriteBlock(Block block) {
    if (block.aliases.isEmpty() || block.fromTokenIndex < 0) {
      return;
    }
    if (block.hasNaturalJoin && block.aliases.size() > 1) {
      throw QueryText.invalid(
          "a NATURAL JOIN would compare filename too", "name its columns with USING");
    }
    // DuckDB reads a query such as `FROM visits`, without a SELECT, as `SELECT * FROM visits`.
    if (!block.hasSelectOrUpdate) {
      insertions.put(
          tokens.get(block.fromTokenIndex).start(),
          " SELECT * EXCLUDE (" + columns(block.aliases) + ") ");
    }
    for (int star : block.stars) {
      // A plain `*` covers all the block's tables, and `v.*` only the table `v`.
      List<String> aliases =
          block.aliases.stream()
              .filter(it ->
                  !keyword(star - 1).equals(".")
                      || it.equalsIgnoreCase(tokens.get(star - 2).value()))
              .toList();
      if (!aliases.isEmpty()) {
        exclude(star, columns(aliases));
      }
    }
  }

  /// Adds columns to the EXCLUDE list of a star, creating the list if needed. A list that already
  /// mentions `filename` is left unchanged.
  private void exclude(int star, String columns) {
    if (!keyword(star + 1).equals("exclude") || star + 2 >= tokens.size()) {
      insertions.put(tokens.get(star).end(), " EXCLUDE (" + columns + ") ");
      return;
    }
    boolean hasParentheses = keyword(star + 2).equals("(");
    // Find the last token of the existing list: the closing bracket of `EXCLUDE (a, b)`, or the
    // last part of a single, possibly dotted name, as in `EXCLUDE v.a`.
    int last = star + 2;
    while (hasParentheses
        ? !keyword(last).equals(")")
        : keyword(last + 1).equals(".") && last + 2 < tokens.size()) {
      last += hasParentheses ? 1 : 2;
    }
    if (tokens.subList(star, last + 1).stream().anyMatch(it -> it.name().equals("filename"))) {
      return;
    }
    if (hasParentheses) {
      insertions.put(tokens.get(star + 2).end(), columns + ", ");
    } else {
      insertions.put(tokens.get(star + 2).start(), "(" + columns + ", ");
      insertions.put(tokens.get(last).end(), ")");
    }
  }

  private static String columns(List<String> aliases) {
    return aliases.stream()
        .map(it -> SqlQuotes.identifier(it) + ".filename")
        .collect(joining(", "));
  }

  /// Returns the word or symbol at a token index. It is empty for a quoted token, and for an index
  /// outside the statement.
  private String keyword(int at) {
    return at >= 0 && at < tokens.size() ? tokens.get(at).keyword() : "";
  }
}
