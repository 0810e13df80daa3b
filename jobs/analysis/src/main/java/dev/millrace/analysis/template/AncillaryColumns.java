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

  private AncillaryColumns() {}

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
