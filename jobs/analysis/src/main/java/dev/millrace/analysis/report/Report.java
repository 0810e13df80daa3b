package dev.millrace.analysis.report;

import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.client.operation.CohortOperations.Sparkline;
import dev.millrace.tables.Doubt;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of one recording. Always `rowsIn = kept + duplicates + rejected`.
///
/// @param version of this format
/// @param file the name of the recording's main file
/// @param failure `what: why: what to do`; absent when the recording was analysed
/// @param doubts the questions that must be answered first, when they are the reason for a failure
/// @param conflicts the rejected rows that have another value for the key of a kept row
/// @param start the date and time of second 0 in charts, when the recording has a calendar
/// @param persons in the order of their names; one without a name when no column names persons
/// @param checks the edition of the checks that the figures serve; absent up to release 0.3.0
/// @param script what the lab's own script has returned, if the template names one
/// @param setAside for each person, the rejected rows that have abnormal values
/// @param setting that of the template; absent up to release 0.4.0
/// @param proposedTemplate a built-in template that seems to fit the recording better
/// @param warningInfo the warnings with their codes and details; empty up to release 0.6.0
public record Report(
    int version,
    String file,
    String template,
    Optional<String> failure,
    List<Doubt> doubts,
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
    List<Warning> warningInfo) {
  /// The edition of the checks. A report of an earlier one can't show that nothing stands out.
  public static final int CHECKS = 4;

  public static final String FILE = "report.json";

  /// The words of a warning with the code [Warning#INFERRED].
  public static final String BY_VALUES = ", by its values";

  /// No report is larger.
  public static final int MAX_BYTES = 64 << 20;

  public static final String NOTICE =
      "Millrace is not a medical device. Do not use it to diagnose or to monitor a patient.";

  /// Rejected rows that might have changed the outcome.
  ///
  /// @param person empty if the rows name none of the persons
  /// @param line of the first such row
  /// @param values its abnormal values, such as `HR 142, SpO2 81`
  public record SetAside(String person, long rows, long line, String values) {}

  /// The values of one sign or lead in the kept rows.
  ///
  /// @param count the values that were kept
  /// @param missing the values that were due, but that the file does not have
  /// @param dropped the values that were left out: impossible ones, and texts
  /// @param flagged the values that were kept although they are outside the range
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
  /// @param news2 absent when the template asks for no score
  /// @param from the time of the first row, as the CSV files write it
  /// @param seconds from the first row until the last value ceases to hold
  /// @param frozen the longest time in which no sign changes, if that suggests a fault
  /// @param zeros the worst stretch in which a sign reads 0, unless it looks like a loose sensor
  /// @param together the worst stretch in which several signs have points of NEWS2
  /// @param oxygen the highest flow in litres a minute. A share counts as the flow that gives it
  /// @param notes the columns of alarms or notes that have any text, but no critical alarm
  /// @param alarm the cells that name a critical alarm, with the first one's text
  /// @param supplies the numeric columns that were searched for `oxygen`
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

    Person with(Map<String, Sign> more) {
      Map<String, Sign> all = new LinkedHashMap<>(signs);
      all.putAll(more);
      return new Person(
          name, all, news2, from, to, seconds, frozen, zeros, together, oxygen, notes, alarm,
          supplies);
    }
  }

  /// The worst stretch in which a sign reads 0.
  ///
  /// @param allSeconds the length of this stretch and the sign's other ones
  public record Zeros(String sign, Stretch stretch, double allSeconds, Context context) {
    public static final Comparator<Zeros> WORST_LAST =
        Comparator.comparing(Zeros::context).thenComparingDouble(one -> one.stretch().seconds());

    /// What speaks against a loose sensor, the weakest evidence first.
    public enum Context {
      LOOSE_SENSOR,
      TOO_LONG,
      IN_EPISODE,
      BESIDE_ABNORMAL_SIGN,
      ONLY_SIGN_STOPS,
      IN_SEVERE_EPISODE,
      BESIDE_FAILING_SIGN,
      OTHER_SIGNS_STOP,
      PATIENT_WORSENS
    }
  }

  /// A stretch in which some signs together have at least `points` of NEWS2.
  public record Together(Severity severity, int points, List<String> signs, Stretch stretch) {}

  /// The course of one vital sign.
  ///
  /// @param below the number of values under the lower limit
  /// @param above the number of values over the upper limit
  /// @param trendPerHour the slope of the least-squares line
  /// @param worstEpisodes the worst one first: up to 20 for each limit, and after the first 256
  ///   signs of a recording one
  /// @param offScale the cells that say without a usable number that the device's scale was left,
  ///   such as `LO`, or that name an alarm, such as `ASYSTOLE`
  /// @param oximetry only for an SpO2
  /// @param spotChecks true if most values are too far apart to tell how long they held
  /// @param sparkline only for a sign with limits among the first 256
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
    /// The time beyond the lower or the upper limit. It is 0 for spot checks.
    public double secondsBeyond(boolean low) {
      return 60 * burden.flatMap(low ? Burden::minutesBelow : Burden::minutesAbove).orElse(0.0);
    }

    /// The share of the time beyond a limit, or for spot checks the share of the readings.
    public double shareBeyond(boolean low) {
      return secondsBeyond(low) > 0
          ? secondsBeyond(low) / burden.orElseThrow().seconds()
          : (double) (low ? below : above) / (double) values.count();
    }

    /// Whether the episodes beyond a limit are all mild, but moderate by their total duration.
    public boolean addsUp(boolean low) {
      return worstEpisodes.stream()
              .noneMatch(one -> one.low == low && one.severity != Severity.MILD)
          && Episode.addUp(secondsBeyond(low), shareBeyond(low));
    }

    /// Returns one of the episodes with the severity of the finding that it is part of.
    public Episode asJudged(Episode one) {
      return addsUp(one.low)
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

  /// What a sign has in place of values.
  ///
  /// @param gap the longest time without a usable value, if it is too long to pass over
  /// @param unreadable the cells that may be a value but can't be read, with the first one's text
  /// @param words the first five different texts that count as `offScale`
  /// @param cutOff the last value before a gap or the end, if it is far beyond a limit
  public record Lapses(
      Optional<Stretch> gap,
      Optional<Quote> unreadable,
      List<Quote> words,
      Optional<Point> cutOff) {}

  /// A part of a recording.
  ///
  /// @param from its value is 0
  public record Stretch(Point from, double seconds, boolean untilEnd) {}

  /// The text of some cells.
  ///
  /// @param first its value is 0, unless the text stands for a number
  public record Quote(String text, long cells, Point first) {}

  /// A value at its time.
  ///
  /// @param seconds its place in the charts
  /// @param time as the CSV files write it
  public record Point(double value, double seconds, String time) {}

  /// Consecutive values beyond a limit.
  ///
  /// @param low whether they are under the limit, and not over it
  /// @param fromSeconds the place of the first value in the charts
  /// @param seconds how long the values hold. A spot check adds nothing
  /// @param area in the sign's unit times minutes
  public record Episode(
      Severity severity,
      boolean low,
      double limit,
      double fromSeconds,
      double seconds,
      double area,
      Point worst) {
    /// Orders episodes by severity, and then by the area and the depth relative to the limit.
    public static final Comparator<Episode> WORST_FIRST =
        Comparator.comparing(Episode::severity)
            .thenComparingDouble(episode -> episode.area / Math.max(1, Math.abs(episode.limit)))
            .thenComparingDouble(episode -> Math.abs(episode.worst.value / episode.limit - 1))
            .reversed();

    /// Whether mild episodes of this length in all, and this share of the time, call for a look.
    public static boolean addUp(double seconds, double share) {
      return seconds >= 900 || share >= 0.05;
    }
  }

  /// The usual figures of an oximetry. Its indexes of desaturations are in the [Burden].
  ///
  /// @param t90Minutes the time under 90 %, whatever the limit is
  /// @param t90Share the same as a share of the time with values, from 0 to 1
  /// @param histogram the whole percents that occur, in rising order. Empty after the first 256
  ///   signs of a recording
  public record Oximetry(double t90Minutes, double t90Share, List<Bin> histogram) {}

  /// The time in which a saturation was at least `percent`, and under the next whole percent.
  public record Bin(int percent, double seconds) {}

  /// How long and how far a sign was beyond its limits. The figures of a limit that the sign does
  /// not have are absent.
  ///
  /// @param seconds the time that has values
  /// @param areaBelow in the sign's unit times minutes
  /// @param desaturations3PerHour falls by 3 points or more; only for an SpO2 that is measured
  ///   often enough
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

  /// How many rounds have a NEWS2 score, and the highest of them.
  ///
  /// @param highestAtLeast the highest sum of points, with the incomplete scores
  /// @param peak the first round with that sum
  /// @param red for each parameter that has three points in a charted round, the first such value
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
