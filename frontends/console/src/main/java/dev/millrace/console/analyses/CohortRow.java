package dev.millrace.console.analyses;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.cohort.ScriptFindings;
import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.base.Failures;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.Assessment.Outcome;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.client.operation.CohortOperations.RecordingSummary;
import dev.millrace.client.operation.CohortOperations.SignSummary;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Formats;
import dev.millrace.console.frame.MessageSentences;
import dev.millrace.console.frame.Url;
import dev.millrace.model.ObjectRef;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One row of the table that compares a folder's recordings (the *cohort*). It shows either one
/// person in a recording, or a recording without a result. In method names, a *sign* is a vital
/// sign such as the heart rate. An *episode* is a period in which a sign is outside its limits.
///
/// @param index the person's position in the recording's analysis report
/// @param person the results for that person, or empty if the recording has no result
public record CohortRow(RecordingRow recording, int index, Optional<PersonSummary> person) {

  static Stream<CohortRow> of(RecordingRow recording) {
    List<PersonSummary> persons =
        recording.outcome().map(RecordingSummary::persons).orElse(List.of());
    return persons.isEmpty()
        ? Stream.of(new CohortRow(recording, 0, Optional.empty()))
        : IntStream.range(0, persons.size())
            .mapToObj(i -> new CohortRow(recording, i, Optional.of(persons.get(i))));
  }

  /// Returns the row for an analysed file, choosing the person with the worst result if there are
  /// several. An unreadable report gives an empty result instead of a failure, so that the file's
  /// panel still opens.
  public static Optional<CohortRow> ofFile(ConsoleRequest request, ObjectRef file) {
    return Failures.emptyOnFailure(() -> RecordingList.ofFile(request.millrace(), file))
        .flatMap(row ->
            row.stream()
                .flatMap(CohortRow::of)
                .max(Comparator.comparingDouble(CohortRow::priority)));
  }

  public String key() {
    return recording.file().key().value();
  }

  /// Returns an identifier for use in an HTML `id`. The file's key is hex-encoded, because htmx
  /// puts IDs into CSS selectors without escaping them.
  public String elementId() {
    return HexFormat.of().formatHex(key().getBytes(UTF_8)) + "-" + index;
  }

  public String url() {
    return personName().isEmpty() ? recording.url() : Url.of(recording.url(), "person", index);
  }

  public String personName() {
    return person.map(PersonSummary::name).orElse("");
  }

  /// Returns how urgently the row needs review. Higher is worse, and 0 means nothing stands out.
  double priority() {
    return person.map(PersonSummary::priority).orElse(0.0);
  }

  /// Returns whether the recording needs review, or empty unless its analysis has finished. A
  /// finished analysis without an assessment gives `NOT_JUDGED` (it couldn't be assessed).
  Optional<Outcome> outcome() {
    if (recording.state() != RecordingRow.State.DONE) {
      return Optional.empty();
    }
    Optional<Assessment> assessment = person.flatMap(PersonSummary::assessment);
    return Optional.of(assessment.map(Assessment::outcome).orElse(Outcome.NOT_JUDGED));
  }

  public Badge badge() {
    return switch (recording.state()) {
      case UPLOADED -> new Badge("Not analysed", "plain", "info");
      case WAITING -> new Badge("Waiting", "live", "clock");
      case RUNNING -> new Badge("Running", "live", "jobs");
      case DONE -> assessment().map(Badge::of).orElseGet(() -> Badge.of(Outcome.NOT_JUDGED));
      case FAILED -> new Badge("Failed", "bad", "error");
    };
  }

  private Optional<Assessment> assessment() {
    return person.flatMap(PersonSummary::assessment);
  }

  private List<String> reasons() {
    return person.map(PersonSummary::reasons).orElse(List.of());
  }

  /// Returns the main reason why the recording needs review or couldn't be assessed. If there is no
  /// such reason, any episodes were mild, and the worst of them is described. Returns an empty
  /// string if there is no episode either.
  public String finding() {
    return reasons().stream()
        .findFirst()
        .or(() ->
            assessment().flatMap(Assessment::worstEpisode).map(worst -> "Mild episode: " + worst))
        .map(MessageSentences::sentence)
        .orElse("");
  }

  public Optional<SparklinePath> sparkline() {
    return assessment().flatMap(Assessment::sparkline).map(SparklinePath::of);
  }

  /// Returns the sentences that supplement [#finding]: how many further reasons there are, what was
  /// checked, how many of the file's rows the analysis kept (if it dropped any), and what has
  /// happened to the recording since.
  public String scope(Formats formats) {
    List<String> sentences = new ArrayList<>();
    if (reasons().size() > 1) {
      sentences.add(formats.count(reasons().size() - 1, "more reason") + ".");
    }
    assessment().map(FindingFormatter::describeWhatWasChecked).ifPresent(sentences::add);
    recording
        .summary()
        .filter(one -> one.failure().isEmpty() && one.kept() < one.rowsIn())
        .map(one -> formats.number(one.kept()) + " of " + formats.count(one.rowsIn(), "row"))
        .ifPresent(rows -> sentences.add(rows + " kept."));
    sentences.add(recording.note());
    return String.join(" ", sentences).strip();
  }

  /// Returns the start of the recording to the minute, if it has a date.
  public Optional<String> start() {
    return Timeline.of(person.flatMap(PersonSummary::from))
        .start()
        .map(time -> time.withSecond(0).withNano(0).toString().replace('T', ' '));
  }

  /// Formats the start of the recording for display, or returns an empty string if it has no date.
  public String shownStart() {
    return Timeline.of(person.flatMap(PersonSummary::from)).formatStartToMinute().orElse("");
  }

  /// Returns the duration of this person's recording.
  public Optional<Double> seconds() {
    return person.flatMap(PersonSummary::seconds);
  }

  /// Returns the fraction of the time for which there are values, from 0 to 1.
  public Optional<Double> coverage() {
    return person.flatMap(PersonSummary::coverage);
  }

  /// Returns the value by which a vital sign is sorted: its minimum or maximum, whichever is closer
  /// to its limit or further beyond it. For example, with limits of 50 and 120, a heart rate that
  /// ranged from 45 to 110 is sorted by 45.
  public Optional<Double> figure(String sign) {
    List<Double> range = range(sign);
    return range.isEmpty()
        ? Optional.empty()
        : Optional.of(
            distanceBeyondLimit(sign, /* low= */ true) > distanceBeyondLimit(sign, /* low= */ false)
                ? range.getFirst()
                : range.getLast());
  }

  /// Returns a vital sign's lowest and highest values, its only value, or an empty list. The names
  /// of these figures vary: `min` and `max` for an ordinary sign, `lowest_rate` and `highest_rate`
  /// for an ECG, `highest` for an early warning score, and one value for a user's script. Rates per
  /// minute are rounded to whole numbers.
  public List<Double> range(String sign) {
    return sign(sign).stream()
        .flatMap(one ->
            Stream.of("min", "max", "lowest_rate", "highest_rate", "highest", ScriptFindings.VALUE)
                .flatMap(name -> Stream.ofNullable(one.figures().get(name))))
        .map(value -> unit(sign).equals("/min") ? Math.rint(value) : value)
        .distinct()
        .toList();
  }

  /// Returns whether a value is outside a vital sign's limits.
  public boolean isBeyond(String sign, double value) {
    return value < limit(sign, /* low= */ true) || value > limit(sign, /* low= */ false);
  }

  /// Returns how far a vital sign went beyond its low or high limit. The result is negative if it
  /// stayed within that limit.
  private double distanceBeyondLimit(String sign, boolean low) {
    return low
        ? limit(sign, /* low= */ true) - range(sign).getFirst()
        : range(sign).getLast() - limit(sign, /* low= */ false);
  }

  private double limit(String sign, boolean low) {
    return sign(sign)
        .map(one -> one.figures().get(low ? "low_limit" : "high_limit"))
        .orElse(low ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
  }

  /// Returns the unit in which a sign is shown. An ECG is shown as its heart rate, per minute.
  public String unit(String sign) {
    return sign(sign).map(one -> one.name().equals(Summaries.ECG) ? "/min" : one.unit()).orElse("");
  }

  Stream<SignSummary> signs() {
    return person.stream().flatMap(one -> one.signs().stream());
  }

  /// Finds a vital sign by name. If there is no HR column, the ECG's heart rate is used for it.
  private Optional<SignSummary> sign(String name) {
    Optional<SignSummary> exactMatch = signs().filter(sign -> sign.name().equals(name)).findFirst();
    return exactMatch.isEmpty() && name.equals("HR") ? sign(Summaries.ECG) : exactMatch;
  }
}
