package dev.millrace.analysis.vitals;

import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.OxygenUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Interprets the text that ward charts use for the two non-numeric parameters of the NEWS2 early
/// warning score: supplemental oxygen and consciousness.
public final class News2Codes {
  private static final Pattern AIR =
      Pattern.compile("(?:on )?(?:room )?air|r/?a|a|no|none|nil|false|nein|(?:raum)?luft");

  /// Matches oxygen delivery devices, by their codes on the NEWS2 chart or by their common names.
  private static final String DEVICE =
      "n|nc|np|sm|fm|v|vm|niv|rm|nrb|nrm|tm|cp|h|hfn[co]?|oth|[cb]i?pap|oxygen|o2|nasal|cannulae?|prongs|mask|venturi|simple|face|reservoir|non-?rebreather?|high ?flow";

  private static final Pattern OXYGEN =
      Pattern.compile("y|yes|ja?|true|(?:on |supplemental )?(?:(?:" + DEVICE + ")(?:[ ,/-]+|$))+");

  /// Matches a number with an optional unit, such as `2 l/min` or `28%`. The lookbehind skips the 2
  /// in `o2`, and keeps a match from starting inside a number.
  private static final Pattern AMOUNT =
      Pattern.compile("(?<!^o| o|\\d)(\\d{1,3}(?:[.,]\\d+)?) ?(?:%|l(?:pm|/min|itres?|iters?)?)?");

  private static final Pattern CANNULA =
      Pattern.compile("(?i)\\b(?:n[cp]?(?![a-z])|nasal|cannula|prongs)");

  // The single letters are the levels of the ACVPU scale: alert, confused, responds to voice,
  // responds to pain, and unresponsive.
  private static final Pattern ALERT = Pattern.compile("a|alert|awake|wach");
  private static final Pattern NOT_ALERT =
      Pattern.compile(
          "[cvpu]|c?vpu|(?:new )?confus(?:ed|ion)|(?:responds to )?(?:voice|verbal|pain)|unresponsive|unconscious");
  private static final int MAX_CHARS = 60;

  private News2Codes() {}

  /// Returns 1 for supplemental oxygen or any state other than alert, 0 for room air or alert, and
  /// NaN for any other text.
  ///
  /// @param yesOrNo whether `N` means "no" instead of "nasal cannula"
  /// @param unit the unit to assume for an amount of oxygen that has none
  public static double of(
      Column.Parameter parameter, String written, boolean yesOrNo, OxygenUnit unit) {
    String text = written.length() > MAX_CHARS ? "" : written.toLowerCase(Locale.ROOT);
    return switch (parameter) {
      case OXYGEN ->
          AIR.matcher(text).matches() || (yesOrNo && text.equals("n")) ? 0 : oxygen(text, unit);
      case CONSCIOUSNESS ->
          ALERT.matcher(text).matches() ? 0 : NOT_ALERT.matcher(text).matches() ? 1 : Double.NaN;
      case RESPIRATION, SPO2, SYSTOLIC, PULSE, TEMPERATURE -> Double.NaN;
    };
  }

  /// A text that is only an amount, such as `2 l`, is judged by that amount. Any other text must
  /// say "yes" or name a delivery device once its amounts are removed, as `mask 5 l` does.
  private static double oxygen(String text, OxygenUnit unit) {
    Matcher amount = AMOUNT.matcher(text);
    if (amount.matches()) {
      OxygenUnit amountUnit = unitOf(text, unit);
      return amountUnit.isPossible(amount(text))
          ? (amountUnit.isSupplemental(amount(text)) ? 1 : 0)
          : Double.NaN;
    }
    return OXYGEN.matcher(amount.replaceAll(" ").strip()).matches() ? 1 : Double.NaN;
  }

  /// Returns the first amount of oxygen in a text, or NaN if there is none.
  static double amount(String text) {
    Matcher found = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
    return found.find() ? Double.parseDouble(found.group(1).replace(',', '.')) : Double.NaN;
  }

  /// Returns the unit of the first amount of oxygen in a text. The first rule that applies decides:
  ///
  /// 1. An amount with an `l`, or an amount of at most 1 for a nasal cannula, is in litres.
  /// 2. An amount with `%` is a concentration.
  /// 3. If the column doesn't hold flows, a number above 1 next to other text has an unknown unit.
  ///    For example, `mask 5` could still be a flow.
  /// 4. Otherwise, the column's unit applies.
  static OxygenUnit unitOf(String text, OxygenUnit columnUnit) {
    Matcher found = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
    if (!found.find()) {
      return columnUnit;
    }
    if (found.group().contains("l") || (CANNULA.matcher(text).find() && amount(text) <= 1)) {
      return OxygenUnit.LITRES;
    }
    if (found.group().contains("%")) {
      return OxygenUnit.CONCENTRATION;
    }
    return found.group().length() == text.length() || columnUnit.isFlow() || amount(text) <= 1
        ? columnUnit
        : OxygenUnit.UNKNOWN;
  }
}
