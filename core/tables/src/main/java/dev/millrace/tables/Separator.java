package dev.millrace.tables;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Finds the separator of a text table from its first lines.
final class Separator {
  private static final int LINES = 1000;
  private static final Pattern DECIMAL_COMMA = Pattern.compile("[-\u2212]?\\d+(?:,\\d+)?");

  /// Matches a number with a decimal comma that can't be two integers, because integers wouldn't be
  /// written as `-0` or with a leading zero.
  private static final Pattern ONE_NUMBER = Pattern.compile("[-\u2212]0,\\d+|.*,0\\d+");

  private Separator() {}

  /// Returns the character that splits the most lines into the same number of cells, with three
  /// exceptions:
  ///
  /// - A comma can also be a decimal mark, so it normally has to beat the other candidates by 25%.
  /// - A space is chosen only if at least 80% of the lines don't contain the best other candidate.
  /// - A single column of numbers with decimal commas gets a semicolon, so that the numbers aren't
  ///   split.
  ///
  /// For example, the line `1,5;2,5` splits at either character. If all lines are like it, the
  /// comma isn't 25% ahead, so the semicolon wins. The lines `0,05` and `1,5` are taken as a single
  /// column, because `05` is unlikely to be a cell of its own.
  static char of(String head) {
    List<String> lines = head.lines().filter(line -> !line.isBlank()).limit(LINES).toList();
    if (lines.stream().filter(DECIMAL_COMMA.asMatchPredicate()).count() * 10 > lines.size() * 8L
        && lines.stream().anyMatch(ONE_NUMBER.asMatchPredicate())) {
      return ';';
    }
    char best = ',';
    int bestLines = 0;
    for (char candidate : new char[] {'\t', ';', '|', ','}) {
      int count = linesOfOneWidth(lines, candidate);
      if (count
          > (candidate == ',' && !isOnlyInCells(lines, best) ? bestLines * 5 / 4 : bestLines)) {
        best = candidate;
        bestLines = count;
      }
    }
    String separator = String.valueOf(best);
    List<String> linesWithoutSeparator =
        lines.stream().filter(line -> !line.contains(separator)).toList();
    if (linesWithoutSeparator.size() * 10 < lines.size() * 8) {
      return best;
    }
    return linesOfOneWidth(linesWithoutSeparator, ' ') * 2 > lines.size() ? ' ' : best;
  }

  /// Whether a character appears only inside the cells of a comma-separated table, as `;` might in
  /// a list of values. That is assumed if every line that contains it has as many commas as the
  /// line before the first such line, which is taken to be the header.
  ///
  /// For example, in the lines `id,tags`, `1,a;b` and `2,c;d`, both lines with a semicolon have one
  /// comma, as the header does. The comma then doesn't need its 25% lead.
  private static boolean isOnlyInCells(List<String> lines, char character) {
    int first = 0;
    while (first < lines.size() && lines.get(first).indexOf(character) < 0) {
      first++;
    }
    long commas = first == 0 ? 0 : commas(lines.get(first - 1));
    return commas > 0
        && lines.stream()
            .filter(line -> line.indexOf(character) >= 0)
            .allMatch(line -> commas(line) == commas);
  }

  private static long commas(String line) {
    List<String> cells = TextRows.split(line, ',');
    return cells == null ? 0 : cells.size() - 1;
  }

  /// Returns the largest number of lines that `separator` splits into the same number of cells.
  /// Lines that it doesn't split at all don't count.
  private static int linesOfOneWidth(List<String> lines, char separator) {
    Map<Integer, Integer> linesByWidth = new HashMap<>();
    for (String line : lines) {
      List<String> cells = TextRows.split(line, separator);
      if (cells != null && cells.size() > 1) {
        linesByWidth.merge(cells.size(), 1, Integer::sum);
      }
    }
    return linesByWidth.values().stream().max(Integer::compare).orElse(0);
  }
}
