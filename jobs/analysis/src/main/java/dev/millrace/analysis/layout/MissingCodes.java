package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Template;
import dev.millrace.tables.Numbers;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.DoubleStream;

/// Recognizes the codes that mark a missing value in a table's cell: common ones such as `n/a`, and
/// those that the template (the user's analysis settings) lists.
public final class MissingCodes {
  private final Set<String> texts =
      new HashSet<>(
          List.of(
              "nan", "na", "n/a", "#n/a", "null", "-", "--", "---", "?", "none", "nil", "nat",
              "<na>", ".", "\\n", "\u2013", "\u2014", "----", "--.-", "-?-"));
  private final double[] numbers;

  public MissingCodes(Template template) {
    template.missing().forEach(code -> texts.add(code.strip().toLowerCase(Locale.ROOT)));
    numbers =
        template.missing().stream()
            .mapToDouble(code -> Numbers.parse(code.strip(), '.'))
            .filter(Double::isFinite)
            .toArray();
  }

  /// Whether a cell is a missing-value code.
  ///
  /// @param number the cell's numeric value, or NaN if it is not a number
  public boolean isMissing(String cell, double number) {
    for (double code : numbers) {
      if (code == number) {
        return true;
      }
    }
    return Double.isNaN(number) && texts.contains(cell.toLowerCase(Locale.ROOT));
  }

  /// Returns the missing-value codes that are numbers.
  public DoubleStream numbers() {
    return DoubleStream.of(numbers);
  }
}
