package dev.millrace.console.sql;

import dev.millrace.sql.Column;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Rounds the decimal numbers in a query result for display.
public final class Rounding {
  private static final int DECIMALS = 3;

  /// The significant digits for numbers below 1, which three decimals could round to zero.
  private static final MathContext SMALL = new MathContext(4);

  private Rounding() {}

  /// Rounds a cell if it is a number with many decimals, and otherwise returns it unchanged.
  public static String of(Column column, String cell) {
    return column.numeric() && cell.matches("-?\\d+\\.\\d{4,}(?:e[-+]\\d+)?")
        ? of(new BigDecimal(cell))
        : cell;
  }

  static String of(BigDecimal exact) {
    BigDecimal rounded =
        (exact.abs().compareTo(BigDecimal.ONE) < 0
                ? exact.round(SMALL)
                : exact.setScale(Math.min(DECIMALS, exact.scale()), RoundingMode.HALF_UP))
            .stripTrailingZeros();
    // Allow an exponent only for a number with more than 12 decimals or trailing zeros.
    return Math.abs(rounded.scale()) > 12 ? rounded.toString() : rounded.toPlainString();
  }
}
