package dev.millrace.sql;

import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import java.util.Map;
import java.util.Optional;

/// A position in the text of a query. Lines and columns are numbered from 1.
public record QueryPosition(int line, int column) {

  /// Locates an error in the user's query. The engine reports errors with an excerpt of the
  /// statement that it ran, which wraps the user's text in more SQL. This method finds the token of
  /// `sql` whose surroundings best match the marked part of the excerpt. It returns empty if no
  /// token matches, or if several match equally well.
  ///
  /// @param at the offset in the excerpt at which the engine's error marker begins
  /// @param length the number of characters that the marker underlines
  public static Optional<QueryPosition> find(String sql, String excerpt, int at, int length) {
    int best = -1;
    int bestScore = 0;
    // Line each token up with the marker. Its score is the number of characters that agree, going
    // forwards and backwards from there. It is a candidate only if the whole token, or the whole
    // marked text, agrees. A tie sets `best` to -1, until a token with a higher score is found.
    for (Token token : Token.split(sql)) {
      int after = commonLength(sql, token.start(), excerpt, at, 1);
      int score = after + commonLength(sql, token.start() - 1, excerpt, at - 1, -1);
      if (after >= Math.min(length, token.end() - token.start()) && score >= bestScore) {
        best = score == bestScore ? -1 : token.start();
        bestScore = score;
      }
    }
    if (best < 0) {
      return Optional.empty();
    }
    return Optional.of(
        new QueryPosition(
            (int) sql.chars().limit(best).filter(c -> c == '\n').count() + 1,
            best - sql.lastIndexOf('\n', best)));
  }

  /// Returns how many characters two texts have in common, starting at `i` and `j` and moving in
  /// the direction of `step`.
  private static int commonLength(String one, int i, String other, int j, int step) {
    int count = 0;
    while (one.regionMatches(i + count * step, other, j + count * step, 1)) {
      count++;
    }
    return count;
  }

  /// This position as details of an [ErrorInfo].
  public Map<String, String> details() {
    return Map.of("line", Integer.toString(line), "column", Integer.toString(column));
  }

  /// Returns the position of the error in a failed query, if its details have one.
  public static Optional<QueryPosition> of(ErrorMessage failure) {
    return coordinate(failure, "line")
        .flatMap(
            line -> coordinate(failure, "column").map(column -> new QueryPosition(line, column)));
  }

  private static Optional<Integer> coordinate(ErrorMessage failure, String name) {
    return failure
        .info()
        .flatMap(info -> info.number(name))
        .filter(it -> it > 0 && it <= Integer.MAX_VALUE)
        .map(Long::intValue);
  }

  @Override
  public String toString() {
    return "line " + line + ", column " + column;
  }
}
