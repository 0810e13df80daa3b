package dev.millrace.analysis.ecg;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Recognizes ECG leads by the words in their channel names.
public final class LeadNames {
  private static final Pattern ECG = Pattern.compile(".*e[ck]g.*|ele[ck]tro[ck]ardiogra.*");

  /// Lead names in lower case, such as `ii`, `mlii`, `avr`, `v5`, `mcl1`, `cm5` or `lead2`.
  private static final Pattern LEAD =
      Pattern.compile(
          "(?:lead|ml|d)?(?:i{1,3}|av[rlf]|m?v\\d?r?|v[xyz]|mcl\\d?|c[cms]\\d)|lead\\d*");

  /// Words that manufacturers add to the name of a lead, and that are ignored.
  private static final Pattern FILLER =
      Pattern.compile(
          "ml|mod|modified|ch|channel|signal|wave|waveform|raw|filtered|ableitung|[muµμ]v|\\d+");

  /// Words of channels that are derived from an ECG, or that describe it.
  private static final Pattern DERIVED =
      Pattern.compile(
          "hr|rate|bpm|rr|ibi|st|qtc?|resp.*|status|quality|off|imp|impedance|time.*|peaks?|marker|phase");

  private LeadNames() {}

  /// Whether a channel of this name is a lead, such as `aVR`, `Lead II` or `NOM_ECG_ELEC_POTL_V`.
  public static boolean isLead(String name) {
    List<String> words =
        Arrays.stream(name.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+"))
            .filter(word -> !word.isEmpty() && !FILLER.matcher(word).matches())
            .toList();
    return !words.isEmpty()
        && words.stream().noneMatch(DERIVED.asMatchPredicate())
        && (words.stream().anyMatch(ECG.asMatchPredicate())
            || words.stream().allMatch(LEAD.asMatchPredicate()));
  }
}
