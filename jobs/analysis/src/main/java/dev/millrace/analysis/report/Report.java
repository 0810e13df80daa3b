package dev.millrace.analysis.report;

import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.client.operation.CohortOperations.Sparkline;
import dev.millrace.tables.FormatQuestion;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of analysing one medical recording, stored as `report.json`. The row counts always
/// satisfy `rowsIn = kept + duplicates + rejected`.
///
/// Whether a recording needs review (its *outcome*) isn't stored here, but is derived from the
/// report. In the nested records, a *sign* is a vital sign, such as the heart rate.
///
/// @param version the version of the report format
/// @param file the name of the recording's main file
/// @param template the name of the template, which tells the analysis how to read and check the
///   recording
/// @param failure a message in the form `what: why: what to do`; absent if the recording was
///   analysed
/// @param doubts the open questions about the file's format, if the analysis failed because the
///   user must answer them first
/// @param conflicts the number of rejected rows that have the same key as a kept row but a
///   different value
/// @param channels the statistics of each vital sign, ECG lead or other waveform, by name. They
///   cover all persons together
/// @param start the date and time of second 0 in the charts, if the recording has calendar dates
/// @param persons sorted by name; a single unnamed person if no column identifies persons
/// @param notice the disclaimer [#NOTICE]
/// @param checks the value of `CHECKS_VERSION` when the report was written; absent up to release
///   0.3.0
/// @param script the results of the lab's own script, if the template names one
/// @param setAside for each person, the rejected rows that have abnormal values
/// @param setting where the template assumes that the recording was made, such as on a ward; absent
///   up to release 0.4.0
/// @param proposedTemplate a built-in template that seems to fit the recording better
/// @param warningInfo the warnings with their codes and details; empty up to release 0.6.0
/// @param ignored the channels that the template lists without limits, which leaves them unchecked
///   on purpose
/// @param obstacles the persons who can't be judged whatever their values are
public record Report(
    int version,
    String file,
    String template,
    Optional<String> failure,
    List<FormatQuestion> doubts,
    long rowsIn,
    long kept,
    long duplicates,
    long rejected,
    long conflicts,
    List<String> warnings,
    Map<String, Channel> channels,
    Optional<String> start,
    List<Person> persons,
    Optional<EcgSummary> ecg,
    List<Chart> charts,
    String notice,
    Optional<Integer> checks,
    Optional<ScriptReport> script,
    List<SetAside> setAside,
    Optional<Template.Setting> setting,
    Optional<String> proposedTemplate,
    List<Warning> warningInfo,
    List<String> ignored,
    List<Obstacle> obstacles) {
  /// The current version of the checks that decide whether a recording needs review. A report
  /// written for an earlier version is never given the outcome "nothing stands out".
  public static final int CHECKS_VERSION = 5;

  public static final String FILE = "report.json";

  /// The phrase used in warnings with the code [Warning#INFERRED].
  public static final String INFERRED_BY_VALUES_PHRASE = ", by its values";

  /// The maximum size of a report.
  public static final int MAX_BYTES = 64 << 20;

  public static final String NOTICE =
      "Millrace is not a medical device. Do not use it to diagnose or to monitor a patient.";

  /// The rejected rows of one person that have abnormal values, and so might have changed the
  /// outcome.
  ///
  /// @param person empty if the rows name no known person
  /// @param line the line number of the first such row
  /// @param values that row's abnormal values, such as `HR 142, SpO2 81`
  public record SetAside(String person, long rows, long line, String values) {}

  /// A reason why a person can't be judged, such as an age for which the template's limits are not
  /// meant.
  ///
  /// @param person empty if the reason applies to the whole recording
  /// @param text the reason and the remedy
  public record Obstacle(String person, String text) {}

  /// Statistics for the values of one vital sign or lead in the kept rows.
  ///
  /// @param count the number of values that were kept
  /// @param missing the number of values that were expected but are not in the file
  /// @param dropped the number of values that were discarded because they are impossible or are
  ///   text
  /// @param flagged the number of values that were kept although they are out of range
  public record Channel(
      String unit,
      long count,
      long missing,
      long dropped,
      long flagged,
      Optional<Double> min,
      Optional<Double> max,
      Optional<Double> mean) {}

  /// The vital signs of one person.
  ///
  /// @param news2 the National Early Warning Scores (NEWS2), which add up points for seven clinical
  ///   parameters; absent if the template asks for no score
  /// @param from the time of the first row, formatted as in the analysis's CSV result files
  /// @param seconds the time from the person's first row to the last, plus the shortest measurement
  ///   interval of any sign. If the clock was set back, the sections are measured and added up
  /// @param frozen the longest period in which no vital sign changes, if that suggests a device
  ///   fault
  /// @param zeros for each vital sign that reads 0, the worst period in which it does
  /// @param together the worst period in which several vital signs score NEWS2 points
  /// @param oxygen the highest flow of supplemental oxygen, in litres per minute. An oxygen
  ///   concentration is converted to the flow that would produce it
  /// @param notes the names of the alarm or note columns that contain text, but no critical alarm
  /// @param alarm the cells that mention a critical alarm. The quoted text is that of the first
  ///   cell that mentions an arrest or, if none does, of the first alarm
  /// @param supplies the names of the numeric columns that record supplemental oxygen. `oxygen` is
  ///   taken from these columns
  public record Person(
      String name,
      Map<String, Sign> signs,
      Optional<Scores> news2,
      Optional<String> from,
      Optional<String> to,
      Optional<Double> seconds,
      Optional<Stretch> frozen,
      List<Zeros> zeros,
      Optional<Together> together,
      Optional<Quote> oxygen,
      List<String> notes,
      Optional<Quote> alarm,
      List<String> supplies) {
    static final Person NONE =
        new Person(
            "",
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            List.of());

    Person withAddedSigns(Map<String, Sign> more) {
      Map<String, Sign> all = new LinkedHashMap<>(signs);
      all.putAll(more);
      return new Person(
          name, all, news2, from, to, seconds, frozen, zeros, together, oxygen, notes, alarm,
          supplies);
    }
  }

  /// The worst period in which a vital sign reads 0. A monitor writes 0 both for a loose sensor and
  /// for a cardiac arrest, so `context` records which is more likely.
  ///
  /// @param allSeconds the total length of all periods in which this vital sign reads 0
  public record Zeros(String sign, Stretch stretch, double allSeconds, Context context) {
    public static final Comparator<Zeros> WORST_LAST =
        Comparator.comparing(Zeros::context).thenComparingDouble(one -> one.stretch().seconds());

    /// The circumstances in which a vital sign reads 0. They are ordered by how strongly they
    /// suggest a real event rather than a loose sensor, weakest first.
    public enum Context {
      /// Nothing suggests a real event.
      LOOSE_SENSOR,
      /// The zeros last too long to be attributed to a loose sensor.
      TOO_LONG,
      /// The zeros are next to abnormal values of the same vital sign.
      IN_EPISODE,
      /// Another vital sign is abnormal meanwhile.
      BESIDE_ABNORMAL_SIGN,
      /// The pulse reads 0, and no other sensor shows that the patient is alive.
      ONLY_SIGN_STOPS,
      /// Like `IN_EPISODE`, and counting the zeros would make the episode severe.
      IN_SEVERE_EPISODE,
      /// Another vital sign is critical meanwhile.
      BESIDE_FAILING_SIGN,
      /// Breathing or blood pressure stops at about the same time.
      OTHER_SIGNS_STOP,
      /// This or another vital sign is failing just before or during the zeros.
      PATIENT_WORSENS
    }
  }

  /// A period in which several vital signs together score at least `points` on NEWS2 (the National
  /// Early Warning Score).
  public record Together(Severity severity, int points, List<String> signs, Stretch stretch) {}

  /// The statistics and events of one vital sign over time. To limit the size of a report, only the
  /// first 256 vital signs of a recording, counted over all persons, are reported in full detail.
  ///
  /// @param episodes the number of runs of values beyond a limit of the normal range
  /// @param below the number of values below the lower limit
  /// @param above the number of values above the upper limit
  /// @param trendPerHour the slope of the least-squares line
  /// @param worstEpisodes sorted worst first. There are up to 20 for each limit, or only one if the
  ///   vital sign is not among the first 256
  /// @param offScale the number of cells without a usable number that indicate an off-scale
  ///   reading, such as `LO`, or an alarm, such as `ASYSTOLE`
  /// @param oximetry present only for SpO2 (oxygen saturation)
  /// @param spotChecks true if the values are mostly *spot checks*: isolated measurements, which
  ///   are too far apart to tell how long they lasted
  /// @param sparkline present only if the vital sign has limits and is among the first 256
  public record Sign(
      Channel values,
      long gaps,
      double gapSeconds,
      long episodes,
      long below,
      long above,
      Optional<Double> trendPerHour,
      Optional<Burden> burden,
      Optional<Point> lowest,
      Optional<Point> highest,
      List<Episode> worstEpisodes,
      long offScale,
      Optional<Oximetry> oximetry,
      Optional<Lapses> lapses,
      Optional<Boolean> spotChecks,
      Optional<Sparkline> sparkline) {
    /// Returns the time spent below the lower limit if `low` is true, and otherwise above the upper
    /// limit. It is 0 for spot checks.
    public double secondsBeyond(boolean low) {
      return 60 * burden.flatMap(low ? Burden::minutesBelow : Burden::minutesAbove).orElse(0.0);
    }

    /// Returns the share of the time spent below the lower limit if `low` is true, and otherwise
    /// above the upper limit. Spot checks have no duration, so their share of the readings is
    /// returned instead.
    public double shareBeyond(boolean low) {
      return secondsBeyond(low) > 0
          ? secondsBeyond(low) / burden.orElseThrow().seconds()
          : (double) (low ? below : above) / (double) values.count();
    }

    /// Whether the episodes below the lower limit (if `low`) or above the upper limit are all mild,
    /// but together last long enough to count as moderate.
    public boolean mildEpisodesAddUpToModerate(boolean low) {
      return worstEpisodes.stream()
              .noneMatch(one -> one.low == low && one.severity != Severity.MILD)
          && Episode.isLongEnoughInTotal(secondsBeyond(low), shareBeyond(low));
    }

    /// Returns the episode with its severity raised to moderate if the mild episodes beyond the
    /// same limit add up to a moderate finding. Otherwise, returns the episode unchanged.
    public Episode withFindingSeverity(Episode one) {
      return mildEpisodesAddUpToModerate(one.low)
          ? new Episode(
              Severity.MODERATE,
              one.low,
              one.limit,
              one.fromSeconds,
              one.seconds,
              one.area,
              one.worst)
          : one;
    }
  }

  /// Describes where a vital sign has no usable values.
  ///
  /// @param gap the longest period without a usable value, if it is too long to ignore
  /// @param unreadable the cells that may be values but can't be parsed, with the text of the first
  /// @param words up to five distinct texts, such as `LO`, from the cells that `Sign.offScale`
  ///   counts
  /// @param cutOff the last value before a gap or before the end of the recording, if that value is
  ///   far beyond a limit
  public record Lapses(
      Optional<Stretch> gap,
      Optional<Quote> unreadable,
      List<Quote> words,
      Optional<Point> cutOff) {}

  /// A period within a recording.
  ///
  /// @param from the start of the period; its `value` is always 0
  /// @param untilEnd whether the period lasts until the end of the recording
  public record Stretch(Point from, double seconds, boolean untilEnd) {}

  /// Text quoted from the recording, with the number of cells that it stands for.
  ///
  /// @param first the time of the first such cell; its `value` is 0 unless the text represents a
  ///   number
  public record Quote(String text, long cells, Point first) {}

  /// A value and its time.
  ///
  /// @param seconds the time on the charts' axis
  /// @param time the time formatted as in the CSV files
  public record Point(double value, double seconds, String time) {}

  /// A run of consecutive values beyond a limit.
  ///
  /// @param low whether the values are below the limit, as opposed to above it
  /// @param fromSeconds the time of the first value on the charts' axis
  /// @param seconds how long the values lasted. A spot check adds no time
  /// @param area the distance beyond the limit integrated over time, in the sign's unit times
  ///   minutes. For example, a pulse 10 above its limit for 3 minutes gives 30
  /// @param worst the value that is furthest beyond the limit
  public record Episode(
      Severity severity,
      boolean low,
      double limit,
      double fromSeconds,
      double seconds,
      double area,
      Point worst) {
    /// Orders episodes by severity, then by area, and then by how far the worst value is from the
    /// limit. The last two are relative to the limit, so that different signs can be compared.
    public static final Comparator<Episode> WORST_FIRST =
        Comparator.comparing(Episode::severity)
            .thenComparingDouble(episode -> episode.area / Math.max(1, Math.abs(episode.limit)))
            .thenComparingDouble(episode -> Math.abs(episode.worst.value / episode.limit - 1))
            .reversed();

    /// Whether mild episodes need review when taken together: they last 15 minutes in total, or
    /// cover 5 % of the time.
    public static boolean isLongEnoughInTotal(double seconds, double share) {
      return seconds >= 900 || share >= 0.05;
    }
  }

  /// The standard oximetry statistics. The desaturation indexes are in [Burden].
  ///
  /// @param t90Minutes the time below 90 %, regardless of the configured limit
  /// @param t90Share that time as a share of the time with values, from 0 to 1
  /// @param histogram the whole percentages that occur, in ascending order. Empty after the first
  ///   256 signs of a recording
  public record Oximetry(double t90Minutes, double t90Share, List<Bin> histogram) {}

  /// One histogram bin: how long the oxygen saturation was at least `percent` and below the next
  /// whole percent.
  public record Bin(int percent, double seconds) {}

  /// How long and how far a vital sign was beyond its limits. If the vital sign has no lower or no
  /// upper limit, the statistics for that limit are absent.
  ///
  /// @param seconds the total time for which the vital sign has values
  /// @param low the lower limit
  /// @param areaBelow the depth below the lower limit integrated over time, in the vital sign's
  ///   unit times minutes
  /// @param high the upper limit
  /// @param desaturations3PerHour the rate of drops in SpO2 by 3 percentage points or more; present
  ///   only for an SpO2 that is measured often enough
  public record Burden(
      double seconds,
      Optional<Double> low,
      Optional<Double> minutesBelow,
      Optional<Double> areaBelow,
      Optional<Double> high,
      Optional<Double> minutesAbove,
      Optional<Double> areaAbove,
      Optional<Double> desaturations3PerHour,
      Optional<Double> desaturations4PerHour) {}

  /// A summary of a person's NEWS2 early warning scores. A score is computed for each *round*,
  /// which is a set of observations made close together in time. The score is complete if the round
  /// has all seven parameters.
  ///
  /// @param highest the highest complete score
  /// @param highestAtLeast the highest score when incomplete scores are included. The missing
  ///   parameters could only have raised it
  /// @param peak the first round that reaches `highestAtLeast`
  /// @param red for each parameter, its first value that scores the maximum of three points (a "red
  ///   score"). Only rounds that a nurse entered count, except for the level of consciousness
  public record Scores(
      long complete,
      long incomplete,
      Optional<Integer> highest,
      Optional<Integer> highestAtLeast,
      Optional<Point> peak,
      Map<String, Point> red) {
    /// The warning for a recording in which a person has all parameters, but no score.
    public static final String NO_ROUND =
        "NEWS2 has no score where its seven parameters never lie within 15 minutes: see the points in news2.csv";
  }

  /// One stored series for a chart. Its times are seconds after the report's `start`.
  ///
  /// @param file its path in the recording's folder
  /// @param low the lower limit that the chart shows
  public record Chart(
      String file,
      String person,
      String channel,
      String unit,
      double fromSeconds,
      double toSeconds,
      Optional<Double> low,
      Optional<Double> high) {
    /// The warning for a recording that has more channels than charts.
    public static final String TOO_MANY = "only the first 256 channels of all persons have a chart";
  }
}
