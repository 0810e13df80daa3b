package dev.millrace.analysis.template;

import java.text.Normalizer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Works out which vital sign a column name refers to, by splitting the name into known words and
/// mapping each to a `Term`. Manufacturers join words in many ways and add their own, as in
/// `NOM_PULS_OXIM_SAT_O2` or `noninvasivesystolic`.
///
/// @param understood whether all words were recognized
public record NameWords(Set<Term> terms, boolean understood) {
  /// The meanings of the words in `words.txt`. Each line of that file has a term followed by its
  /// words, in several languages. The less obvious terms are:
  ///
  /// - `SUPPLY`: oxygen therapy, as in `flow` or `device`.
  /// - `INSPIRED`: what is breathed in, or set on a device, as in `fi`, `insp` or `set`.
  /// - `VENTILATOR`: equipment and its output, as in `vent`, `mask` or `delivered`.
  /// - `SITE`: where a wearable sensor sits, as in `wrist` or `skin`.
  /// - `OTHER`: rules out a vital sign, as in `alarm` or `max`.
  /// - `NEUTRAL`: is recognized but doesn't affect the meaning, as in `value` or a unit.
  public enum Term {
    HEART_RATE,
    HEART,
    PULSE,
    RATE,
    BPM,
    BREATH,
    RR,
    SATURATION,
    OXYGEN,
    OXIMETRY,
    LEVEL,
    SUPPLY,
    INSPIRED,
    VENTILATOR,
    SITE,
    BLOOD,
    PRESSURE,
    BLOOD_PRESSURE,
    CUFF,
    ARTERIAL,
    SYSTOLIC,
    DIASTOLIC,
    MEAN,
    MEAN_PRESSURE,
    TEMPERATURE,
    CONSCIOUSNESS,
    BEAT_INTERVAL,
    INTERVAL,
    TIME,
    DATE,
    OTHER,
    NEUTRAL
  }

  private static final Map<String, Term> WORDS = load();
  private static final int MAX_CHARS = 200;
  private static final int LONGEST_WORD = 16;
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]+");

  /// Matches the position between the words of `heartRate` or `HRMean`. A capital that is followed
  /// by `2` doesn't start a word, so that `SpO2` stays whole.
  private static final Pattern CAMEL_CASE_BOUNDARY =
      Pattern.compile("(?<=[\\p{Ll}\\d])(?=\\p{Lu}(?!2))|(?<=\\p{Lu})(?=\\p{Lu}\\p{Ll})");

  /// Matches what is removed before a name is split: accents, the `room` of `room air`, `/min` or
  /// `per minute`, and the hyphen of `R-R`.
  private static final Pattern IGNORED =
      Pattern.compile("(?i)\\p{M}|room(?=[ _-]?air)|(?:/|per[ _]?)min(?:ute)?|(?<=\\br)-(?=r\\b)");

  /// Matches blood pressure names in which one letter stands for systolic, diastolic or mean, such
  /// as `NBPs` or `ART-M`.
  private static final Pattern ONE_LETTER_PART =
      Pattern.compile("(?i)(?<![a-z])(?!bpm)(n?i?bp|abp|art)\\d?[ _(-]*([sdm])(?![a-z])");

  /// The word that replaces each letter that `ONE_LETTER_PART` finds.
  private static final Map<String, String> PARTS = Map.of("s", " sys", "d", " dia", "m", " mean");

  private static Map<String, Term> load() {
    Map<String, Term> words = new HashMap<>();
    BuiltIn.resource("words.txt")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" ", -1))
        .forEach(line ->
            Stream.of(line).skip(1).forEach(word -> words.put(word, Term.valueOf(line[0]))));
    return Map.copyOf(words);
  }

  public static NameWords of(String name) {
    String text =
        IGNORED
            .matcher(
                Normalizer.normalize(
                    name.substring(0, Math.min(name.length(), MAX_CHARS)), Normalizer.Form.NFKD))
            .replaceAll("");
    text =
        ONE_LETTER_PART
            .matcher(text)
            .replaceAll(match -> match.group(1) + PARTS.get(Column.normalizeName(match.group(2))));
    // Correct FiO2 spelled with a zero. Then replace a name that is only "beat to beat", perhaps
    // with a unit of time, by `bbi`, a known word for the intervals between heartbeats.
    text = text.replaceAll("(?i)fi02", "fio2");
    text =
        text.replaceFirst(
            "(?i)^(?:beat[ _-]?to[ _-]?beat|b2b)(?=[ _(\\[-]*(?:m?s[)\\]]?)?$)", "bbi ");
    Set<Term> terms = EnumSet.noneOf(Term.class);
    boolean allRecognized = true;
    // Try each run of letters and digits as a whole. If that fails, try its camel-case parts.
    for (Matcher word = WORD.matcher(text); word.find(); ) {
      if (!segment(word.group(), terms)) {
        for (String part : CAMEL_CASE_BOUNDARY.split(word.group(), -1)) {
          allRecognized &= segment(part, terms);
        }
      }
    }
    terms.remove(Term.NEUTRAL);
    return new NameWords(terms, allRecognized).inContext();
  }

  /// Replaces the three terms whose meaning depends on the other words.
  ///
  /// With a word for oxygen, `INSPIRED` and `VENTILATOR` mean the oxygen that the patient is given
  /// (`SUPPLY`), as in `FiO2`. That doesn't apply if the name also mentions saturation, oximetry,
  /// blood or the pulse. In every other case:
  ///
  /// - `INSPIRED` rules out a vital sign.
  /// - `VENTILATOR` counts as an unrecognized word.
  /// - `SITE` counts as an unrecognized word. With `TEMPERATURE`, it also rules out a vital sign,
  ///   because a wrist temperature isn't the body temperature.
  private NameWords inContext() {
    Set<Term> resolved = EnumSet.copyOf(terms);
    resolved.removeAll(Set.of(Term.INSPIRED, Term.VENTILATOR, Term.SITE));
    if (has(Term.INSPIRED, Term.VENTILATOR)
        && has(Term.OXYGEN)
        && !has(Term.SATURATION, Term.OXIMETRY, Term.BLOOD, Term.PULSE)) {
      resolved.remove(Term.LEVEL);
      resolved.add(Term.SUPPLY);
      return new NameWords(resolved, true);
    }
    if (has(Term.INSPIRED) || (has(Term.SITE) && has(Term.TEMPERATURE))) {
      resolved.add(Term.OTHER);
    }
    return new NameWords(resolved, understood && !has(Term.VENTILATOR, Term.SITE));
  }

  /// Splits a string into known words and digits, preferring longer words, and adds their terms to
  /// `terms`. Returns false if that is not possible.
  ///
  /// Words of one letter, such as the units `c` and `s`, would match too easily, so they are
  /// accepted in only two places:
  ///
  /// - At the end of the string, as in `tempc`. A three-character string is excluded, so that `hrs`
  ///   isn't read as `hr` and `s`.
  /// - Before the digit in a two-character string, as in `t1`.
  private static boolean segment(String written, Set<Term> terms) {
    String text = written.toLowerCase(Locale.ROOT);
    int length = text.length();
    // Dynamic programming: if the text from position i can be split, ends[i] is the end of its
    // first word. Otherwise it is 0.
    int[] ends = new int[length];
    for (int from = length - 1; from >= 0; from--) {
      for (int to = Math.min(length, from + LONGEST_WORD); to > from && ends[from] == 0; to--) {
        boolean single = to == from + 1;
        boolean known =
            (single && Character.isDigit(text.charAt(from)))
                || (WORDS.containsKey(text.substring(from, to))
                    && (!single
                        || (to == length && from != 2)
                        || (length == 2 && Character.isDigit(text.charAt(1)))));
        ends[from] = known && (to == length || ends[to] > 0) ? to : 0;
      }
    }
    for (int at = 0; at < length && ends[at] > 0; at = ends[at]) {
      terms.add(WORDS.getOrDefault(text.substring(at, ends[at]), Term.NEUTRAL));
    }
    return length == 0 || ends[0] > 0;
  }

  /// Whether any of these terms occurs.
  public boolean has(Term... any) {
    return Stream.of(any).anyMatch(terms::contains);
  }

  /// Returns the standard template's name for the vital sign that these words describe, if any.
  public Optional<String> vitalSign() {
    if (has(Term.OTHER, Term.TIME, Term.DATE, Term.INTERVAL, Term.BEAT_INTERVAL)
        || (has(Term.BREATH) && has(Term.PRESSURE, Term.SUPPLY))) {
      return Optional.empty();
    }
    return bloodPressureName().or(this::rateName).or(this::otherVitalSignName);
  }

  /// Recognizes a systolic, diastolic or mean blood pressure, and returns a name such as `NBPSys`.
  private Optional<String> bloodPressureName() {
    if (has(Term.SYSTOLIC, Term.DIASTOLIC)) {
      return Optional.of(pressurePrefix() + (has(Term.SYSTOLIC) ? "Sys" : "Dias"));
    }
    return when(
        has(Term.MEAN_PRESSURE) || (has(Term.MEAN) && mentionsBloodPressure()),
        pressurePrefix() + "Mean");
  }

  /// Recognizes the respiratory rate (`RESP`), the pulse or the heart rate (`HR`), in that order.
  /// The word "pulse" doesn't count in "pulse oximetry" or "pulse pressure", unless the name also
  /// mentions a rate. A name that is only "bpm" means the heart rate.
  private Optional<String> rateName() {
    boolean oximetry = has(Term.OXIMETRY) && !has(Term.RATE, Term.BPM);
    return when(has(Term.BREATH) || (has(Term.RR) && !has(Term.HEART_RATE)), "RESP")
        .or(() ->
            when(has(Term.PULSE) && !oximetry && (has(Term.RATE) || !has(Term.PRESSURE)), "PULSE"))
        .or(() ->
            when(
                has(Term.HEART_RATE)
                    || (has(Term.HEART) && has(Term.RATE, Term.BPM))
                    || (has(Term.BPM) && Set.of(Term.BPM, Term.RATE).containsAll(terms)),
                "HR"));
  }

  /// Recognizes oxygen saturation (`SpO2`), body temperature, supplemental oxygen (`Oxygen`) or the
  /// level of consciousness, in that order. "Oxygen level" and "blood oxygen" mean the saturation,
  /// but no oxygen pressure does.
  private Optional<String> otherVitalSignName() {
    return when(
            has(Term.SATURATION, Term.OXIMETRY)
                || (has(Term.OXYGEN) && has(Term.LEVEL, Term.BLOOD) && !has(Term.PRESSURE)),
            "SpO2")
        .or(() -> when(has(Term.TEMPERATURE) && !has(Term.SUPPLY), "Temp"))
        .or(() -> when(has(Term.OXYGEN) && !has(Term.PRESSURE, Term.ARTERIAL), "Oxygen"))
        .or(() -> when(has(Term.CONSCIOUSNESS), "Consciousness"));
  }

  private static Optional<String> when(boolean condition, String sign) {
    return condition ? Optional.of(sign) : Optional.empty();
  }

  public boolean mentionsBloodPressure() {
    return has(Term.BLOOD_PRESSURE, Term.CUFF, Term.ARTERIAL)
        || (has(Term.BLOOD) && has(Term.PRESSURE));
  }

  /// Returns the prefix of the standard names for this kind of blood pressure: `NBP` for a
  /// non-invasive (cuff) pressure, `ABP` for an arterial one, and `BP` if the name doesn't say.
  public String pressurePrefix() {
    return has(Term.CUFF) ? "NBP" : has(Term.ARTERIAL) ? "ABP" : "BP";
  }

  /// Whether the name may refer to RR intervals, the times between heartbeats. `RR` can also mean
  /// the respiratory rate.
  public boolean mayMeanRrIntervals() {
    return !has(Term.BREATH, Term.MEAN, Term.OTHER)
        && (has(Term.RR, Term.BEAT_INTERVAL)
            || (has(Term.INTERVAL) && !has(Term.PULSE, Term.TIME)));
  }
}
