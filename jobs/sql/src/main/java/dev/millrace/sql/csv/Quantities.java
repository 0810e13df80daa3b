package dev.millrace.sql.csv;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Decides whether a person would sort a text column by size. It counts the cells that are
/// quantities, such as `$5`, `<30` or `120/80`, and tells them from telephone numbers and from
/// names that begin with a number. Not thread-safe.
@JsonAutoDetect(fieldVisibility = Visibility.ANY) // A `ColumnarCopy` stores the fields.
final class Quantities {
  private static final int MAX_CHARS = 40;

  /// The most units in one quantity, as in `1h30m15s`.
  private static final int MAX_UNITS = 3;

  private static final String NUMBER = "\\d+(?:[.,]\\d+)*";

  /// Matches the quantities that aren't one number: ranges, ratios, and sums of several units, as
  /// in `10-20`, `65+`, `120/80`, `1 1/2`, `1h30m` and `5'11"`. Three parts suggest a date or a
  /// code.
  private static final Pattern COMPOUND =
      Pattern.compile(
          "-?\\p{Sc}?N(?:\\+|%?(?: \\d+/| ?(?:[-–—/:x×]|to|bis) ?)\\p{Sc}?N(?: ?[%\\p{L}/]{1,8}| \\(N\\))?)"
                  .replace("N", NUMBER)
              + "|(?:N ?(?:['\"′″]|(?i:[dhmswy]|(?:day|h(?:ou)?r|min(?:ute)?|sec(?:ond)?|w(?:ee)?k|y(?:ea)?r|mo(?:nth)?|lb)s?|std|ft|in|st|oz)),? ?)++(?:[\\d:.]+)?"
                  .replace("N", NUMBER));

  private static final Pattern BOUND =
      Pattern.compile("(?:[<>≤≥~≈]=?|ca\\.|approx\\.?|about|under|over) ?(?=.)");

  /// Matches a telephone number or a ZIP+4 code.
  private static final Pattern CODE =
      Pattern.compile(
          "(?=(?:\\D*\\d){8})(?:[+0][\\d ()/-]+|\\(\\d{2,5}\\)[\\d -]+|(?:\\+?1[-. ])?\\d{3}[-. ]\\d{3}[-. ]\\d{4}|\\d{5}-\\d{4})");

  /// Matches a capitalised word, unless it is a common unit.
  private static final Pattern LABEL =
      Pattern.compile(
          "(?!Sec|Sek|Min|H(?:ou)?r|Std|Stun|Day|Tag|Week|Woch|Mon|Year|Jahr|Mi[lo]|Mrd|Tsd|Bil|Thou|Gram|Kilo|Lit|Met|Lb|Byte)\\p{Lu}\\p{Ll}{2,}\\.?");

  /// The number of cells that aren't empty, missing-value markers or errors such as `#DIV/0!`.
  private long values;

  private long amounts;
  private long compounds;
  private long codes;

  /// The integers with at least five digits. Beside `codes`, they are codes without punctuation.
  private long longIntegers;

  /// The amounts that end with a capitalised word. If the words differ, they are names.
  private long labelled;

  /// The first letters of up to two such words.
  private final Set<String> labels = new HashSet<>(0);

  /// Records a cell that is known to be no quantity, such as a date.
  void addOther() {
    values++;
  }

  /// @param isNumber whether the cell is already known to be a number
  void add(String cell, boolean isNumber) {
    values += cell.charAt(0) == '#' ? 0 : 1;
    if (cell.length() > MAX_CHARS || !mayBeQuantity(cell)) {
      amounts += isNumber ? 1 : 0;
    } else if (Cells.isPlainNumber(cell, '.')) {
      amounts++;
      longIntegers += cell.length() >= 5 && cell.indexOf('.') < 0 ? 1 : 0;
    } else if (CODE.matcher(cell).matches()) {
      codes++;
    } else if (isNumber) {
      amounts++;
    } else {
      addText(cell);
    }
  }

  private void addText(String cell) {
    var bound = BOUND.matcher(cell);
    Amount amount = Amount.parse(bound.lookingAt() ? cell.substring(bound.end()) : cell);
    if (amount == null) {
      compounds += COMPOUND.matcher(cell).matches() ? 1 : 0;
      return;
    }
    amounts++;
    longIntegers += cell.length() >= 5 && cell.chars().allMatch(Character::isDigit) ? 1 : 0;
    if (LABEL.matcher(amount.suffix()).matches()) {
      labelled++;
      if (labels.size() < 2) {
        labels.add(amount.suffix().substring(0, 3));
      }
    }
  }

  /// A quick test that spares words and most identifiers the regular expressions.
  private static boolean mayBeQuantity(String cell) {
    int digits = 0;
    int attachedLetters = 0;
    for (int i = 0; i < cell.length(); i++) {
      if (Character.isDigit(cell.charAt(i))) {
        digits++;
        attachedLetters += i + 1 < cell.length() && Character.isLetter(cell.charAt(i + 1)) ? 1 : 0;
      }
    }
    return digits > 0
        && attachedLetters <= MAX_UNITS
        && (Amount.mayBegin(cell) || cell.indexOf(' ') > 0);
  }

  /// Combines the counts of one column in several files.
  static Quantities of(List<CellTally> files) {
    var all = new Quantities();
    for (CellTally file : files) {
      Quantities one = file.quantities();
      all.values += one.values;
      all.amounts += one.amounts;
      all.compounds += one.compounds;
      all.codes += one.codes;
      all.longIntegers += one.longIntegers;
      all.labelled += one.labelled;
      all.labels.addAll(one.labels);
    }
    return all;
  }

  private long realAmounts() {
    return amounts - (codes > 0 ? longIntegers : 0) - (labels.size() > 1 ? labelled : 0);
  }

  /// Whether at least half of the values are quantities.
  boolean prevail() {
    long count = realAmounts() + compounds;
    return count > 0 && count * 2 >= values;
  }

  /// Whether the answer `number` would convert most of the quantities.
  boolean areConvertible() {
    return realAmounts() >= compounds;
  }

  boolean hasAmounts() {
    return amounts + codes > 0;
  }
}
