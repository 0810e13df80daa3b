package dev.millrace.analysis.template;

import java.util.regex.Pattern;

/// Recognizes the columns that need no limits: those about the device, about movement, or about who
/// the person is, and raw waveforms. Any other column of numbers may be a clinical measurement, so
/// a recording in which it went unchecked is not judged.
///
/// The lists name what is harmless instead of what matters. An unknown name therefore costs the
/// user one answer, and never hides an abnormal value.
public final class AncillaryColumns {
  private static final Pattern ALARM_LIMIT =
      anyWord("limits?|thresholds?|alarm (?:low|high|lo|hi)|(?:low|high|lo|hi) alarm");

  /// The units of clinical measurements, as [Units#canonical] spells them.
  private static final Pattern CLINICAL_UNIT = Pattern.compile("mmhg|kpa|cmh2o|mg/dl|mmol/l");

  private static final Pattern ANCILLARY =
      anyWord(
          // The device and its signal.
          "batt(?:ery|erie)?|akku|quality|sqi|siq|signal (?:iq|strength)|rssi|confidence|accuracy"
              + "|status|flags?|marker|valid|artefact|artifact|version|firmware|channel id"
              + "|^pi$|^perf(?:usion)?$|perf(?:usion)? index|^pvi$|^pleth$|^ppg$"
              // Movement and place.
              + "|motion|movement|bewegung|activity|steps?|step count|cadence|speed|distance|calories"
              + "|acc(?:el\\w*)?|gyro\\w*|posture|position|latitude|longitude|altitude|elevation"
              + "|sleep stage|ambient|humidity"
              + "|(?:skin|wrist|finger|ankle|ring|watch|room|air|device) temp\\w*"
              // The person and the visit.
              + "|age|sex|gender|weight|gewicht|height|bmi|^(?:bed|room|ward|visit|session)$"
              // Heartbeat intervals, which are judged with the ECG, and their statistics.
              + "|hrv|rmssd|sdnn|rri|ibi|bbi|rr intervals?");

  private static final Pattern RAW_WAVEFORM =
      anyWord(
          "pleth\\w*|ppg|bvp|pulse|ir|red|green|resp\\w*|rsp|breath\\w*|(?:air)?flow|thor\\w*|chest|abd\\w*"
              + "|snor\\w*|sound|e[cekmo]g|eda|gsr|event|annotations?|light|[xyz]");

  /// The units of sensor readings that have not been converted to a physiological quantity.
  private static final Pattern RAW_UNIT = Pattern.compile("[mμ]?v|nu|au|ad[cu]|g|ohms?");

  /// A monitor fills the columns of its unused sensors with zeros. For a count of events or a
  /// score, zero is normal. For other measurements, such as the urine output, it may be an
  /// emergency.
  private static final Pattern HARMLESS_ZEROS =
      anyWord(
          "(?:[anu]|ni|i)?bp\\w*|(?:art|cvp|pap|icp|cpp|[lr]ap|u[av]p|paw?p|pcwp|awrr)(?:sys|dias?|mean)?"
              + "|pa|press\\w*|c?c[oi]|(?:et|in|im|fi|sp|sv|scv|tcp)c?o|sp(?:hb|met|oc)|temp\\w*|t ?(?:blood|skin|core)"
              + "|st|hr|pulse|resp\\w*|ch(?:annel)?|aux|spare|reserved|unused|column|unnamed"
              + "|pvcs?|ectop\\w*|pauses?|apno?eas?|events?|alarms?|errors?|pain|m?ews|news");

  /// The columns that say who someone is, or where or with what the recording was made.
  private static final Pattern IDENTITY =
      anyWord(
          "\\w*name|initials|nurse|staff|user|operator|by|id|state|address|city|site|unit|units|ward|room|bed"
              + "|location|department|device|model|source|mode");

  private AncillaryColumns() {}

  /// Whether a measurement needs no limits if all of its values are zero.
  public static boolean mayBeAllZeros(String name, String unit) {
    return HARMLESS_ZEROS.matcher(Age.words(name)).find()
        || CLINICAL_UNIT.matcher(Units.comparisonKey(unit)).matches();
  }

  /// Whether a text column holds names, in which `VT` is no arrhythmia.
  public static boolean hasNames(String name) {
    return IDENTITY.matcher(Age.words(name)).find();
  }

  private static Pattern anyWord(String alternatives) {
    return Pattern.compile("\\b(?:" + alternatives + ")\\b");
  }

  /// Whether a column needs no limits.
  ///
  /// @param unit the unit as written, or an empty string
  /// @param waveform whether the column has the samples of a waveform
  public static boolean includes(String name, String unit, boolean waveform) {
    String words = Age.words(name);
    String unitKey = Units.comparisonKey(unit);
    if (ALARM_LIMIT.matcher(words).find() || Age.isStatedBy(name)) {
      return true;
    }
    if (CLINICAL_UNIT.matcher(unitKey).matches()) {
      return false;
    }
    return ANCILLARY.matcher(words).find()
        || (waveform
            && (RAW_WAVEFORM.matcher(words).find() || RAW_UNIT.matcher(unitKey).matches()));
  }
}
