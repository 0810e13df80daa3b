package dev.millrace.analysis.report;

import dev.millrace.analysis.template.Template;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Guesses a recording's setting (a hospital ward, sleep or daily life) from its vital signs, start
/// time and duration, so that the report can suggest a more suitable template. The guess changes no
/// statistic or outcome. The first rule that applies decides:
///
/// 1. A blood pressure suggests a ward.
///
/// 2. A recording with respiration, or one shorter than 3 hours, suggests nothing.
///
/// 3. Up to 13 hours of pulse or SpO2 that begin between 19:00 and 03:59 suggest sleep.
///
/// 4. At least 8 hours of pulse, without SpO2 and with a mean rate of at most 100, suggest daily
///    life.
final class LikelySetting {
  private static final double HOUR_SECONDS = 3600;
  private static final Pattern BEDTIME = Pattern.compile(".*T(?:19|2\\d|0[0-3]):.*");
  private static final Pattern BLOOD_PRESSURE_NAME = Pattern.compile("[AN]?BP.*");

  private LikelySetting() {}

  /// Returns the setting that the data of more than half of the persons suggest, if there is one.
  static Optional<Template.Setting> of(
      List<Report.Person> persons, Optional<EcgSummary> ecg, Optional<String> start) {
    List<Optional<Template.Setting>> votes =
        (persons.isEmpty() ? List.of(Report.Person.NONE) : persons)
            .stream().map(person -> of(person, ecg, RecordingClock.of(start))).toList();
    return Stream.of(Template.Setting.values())
        .filter(setting -> 2 * Collections.frequency(votes, Optional.of(setting)) > votes.size())
        .findFirst();
  }

  private static Optional<Template.Setting> of(
      Report.Person person, Optional<EcgSummary> ecg, RecordingClock clock) {
    Set<String> vitalSigns = person.signs().keySet();
    if (vitalSigns.stream().anyMatch(BLOOD_PRESSURE_NAME.asMatchPredicate())) {
      return Optional.of(Template.Setting.WARD);
    }
    boolean hasPulse = ecg.isPresent() || vitalSigns.contains("HR") || vitalSigns.contains("PULSE");
    double hours =
        ecg.flatMap(EcgSummary::quality)
                .map(EcgSummary.Quality::seconds)
                .or(person::seconds)
                .orElse(0.0)
            / HOUR_SECONDS;
    if (vitalSigns.contains("RESP") || hours < 3) {
      return Optional.empty();
    }
    if (hours <= 13
        && (hasPulse || vitalSigns.contains("SpO2"))
        && BEDTIME.matcher(clock.formatIfSeconds(person.from().orElse("0"))).matches()) {
      return Optional.of(Template.Setting.SLEEP);
    }
    boolean hasRestingRate =
        Stream.concat(
                ecg.flatMap(EcgSummary::meanRate).stream(),
                Stream.of("HR", "PULSE")
                    .flatMap(name -> Stream.ofNullable(person.signs().get(name)))
                    .flatMap(sign -> sign.values().mean().stream()))
            .allMatch(mean -> mean <= EcgSummary.Run.FAST_RATE);
    return hasPulse && hasRestingRate && hours >= 8 && !vitalSigns.contains("SpO2")
        ? Optional.of(Template.Setting.DAILY_LIFE)
        : Optional.empty();
  }
}
