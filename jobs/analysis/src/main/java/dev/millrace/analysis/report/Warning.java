package dev.millrace.analysis.report;

import dev.millrace.base.Text;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// A warning about a recording. Some warnings prevent the analysis from concluding that nothing
/// stands out. Whether a warning does so depends on its `code` and, for some codes, on what else
/// could be checked. The text can therefore be reworded, and can quote column names, without
/// changing an outcome.
///
/// @param code one of the constants of this class. A reader treats an unknown code like [#OTHER]
/// @param text the same text as in [Report#warnings]
public record Warning(String code, String text, Map<String, String> details) {
  /// The warning gives a count of problematic values or rows. The outcome depends on their share of
  /// the data, not on the warning itself.
  public static final String COUNTED = "counted";

  /// The meaning or the unit of a column was guessed, and its values support the guess.
  public static final String INFERRED = "inferred";

  /// The template has no rules for some columns.
  public static final String NO_RULES = "no-rules";

  /// A person has all parameters of the NEWS2 early warning score, but they were never measured
  /// close enough in time to compute it.
  public static final String NO_NEWS2_ROUND = "no-news2-round";

  /// A column's unit is in doubt. Like [#OTHER], this prevents the outcome that nothing stands out,
  /// and the outcome repeats the remedy.
  public static final String UNIT_NEEDED = "unit-needed";

  public static final String TOO_MANY_CHARTS = "too-many-charts";

  /// The warning restates statistics of the ECG. The statistics themselves are judged instead of
  /// the warning.
  public static final String ECG_FIGURES = "ecg-figures";

  /// Any other warning. It prevents the outcome that nothing stands out.
  public static final String OTHER = "other";

  public Warning {
    details = Collections.unmodifiableMap(new TreeMap<>(details));
  }

  public Warning(String code, String text) {
    this(code, text, Map.of());
  }

  public static Warning other(String text) {
    return new Warning(OTHER, text);
  }

  public static Warning inferred(String column, String text) {
    return new Warning(INFERRED, text, Map.of("column", column));
  }

  /// Returns this warning as one line of limited length. If that changes the text, the details are
  /// dropped, because they repeat parts of it.
  Warning printable(int maxChars) {
    String shown = Text.printable(text, maxChars);
    return shown.equals(text) ? this : new Warning(code, shown);
  }
}
