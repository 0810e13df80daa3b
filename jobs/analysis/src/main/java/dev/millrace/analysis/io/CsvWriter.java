package dev.millrace.analysis.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.util.regex.Pattern;

/// Writes CSV (RFC 4180) in UTF-8, with a line feed after each row. Not thread-safe.
public final class CsvWriter {
  private static final Pattern NUMBER = Pattern.compile("[-+]?\\d+(?:\\.\\d+)?");

  private final OutputStream out;
  private final StringBuilder row = new StringBuilder();
  private boolean first = true;

  public CsvWriter(OutputStream out) {
    this.out = out;
  }

  /// Adds a text. One that a spreadsheet would take for a formula gets an apostrophe before it.
  public CsvWriter text(String text) {
    String start = text.stripLeading();
    boolean formula =
        !start.isEmpty() && "=+-@".indexOf(start.charAt(0)) >= 0 && !NUMBER.matcher(text).matches();
    String cell = formula ? "'" + text : text;
    for (int i = 0; i < cell.length(); i++) {
      char c = cell.charAt(i);
      if (c == ',' || c == ';' || c == '"' || c == '\t' || c == '\r' || c == '\n') {
        return cell('"' + cell.replace("\"", "\"\"") + '"');
      }
    }
    return cell(cell);
  }

  public CsvWriter number(long value) {
    cell("").row.append(value);
    return this;
  }

  /// Adds a number, or an empty cell for NaN.
  public CsvWriter number(double value) {
    long tenths = Math.round(value * 10);
    if (tenths < 0 || tenths > 1_000_000_000 || tenths / 10.0 != value) {
      return cell(plain(value));
    }
    // Most vital signs have at most one decimal.
    number(tenths / 10);
    if (tenths % 10 != 0) {
      row.append('.').append(tenths % 10);
    }
    return this;
  }

  /// The shortest decimal form of a number, without an exponent. Empty for NaN and infinities.
  public static String plain(double value) {
    if (!Double.isFinite(value)) {
      return "";
    }
    if (value == Math.rint(value) && Math.abs(value) < 1e15) {
      return Long.toString((long) value);
    }
    String text = Double.toString(value);
    return text.indexOf('E') < 0 ? text : new BigDecimal(text).stripTrailingZeros().toPlainString();
  }

  private CsvWriter cell(String cell) {
    if (!first) {
      row.append(',');
    }
    first = false;
    row.append(cell);
    return this;
  }

  public void endRow() throws IOException {
    out.write(row.append('\n').toString().getBytes(UTF_8));
    row.setLength(0);
    first = true;
  }
}
