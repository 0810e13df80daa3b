package dev.millrace.console.analyses;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.client.Millrace;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The events in an analysis result that its charts can jump to. The worst *episodes* (periods in
/// which a vital sign was outside its limits) come first. They are followed by annotations and
/// notable periods of an ECG, such as those without a signal. If there are too many annotations and
/// ECG periods, the longest are kept. Not thread-safe.
public final class Events {
  /// The limit for each of the two lists, `worst` and `longest`.
  private static final int MAX_SHOWN = 200;

  private static final int MAX_READ_ROWS = 1_000_000;

  /// One event in the list.
  ///
  /// @param fromSeconds when it begins, relative to the start of the recording
  /// @param seconds its duration
  /// @param sign the vital sign whose chart shows the event, or an empty string
  /// @param severity the severity of an episode. It is empty for other events, and for episodes in
  ///   results from release 0.3.0 or earlier
  public record Event(
      double fromSeconds, double seconds, String text, String sign, Optional<Badge> severity) {}

  /// The episodes that have a severity, worst first.
  private final List<Event> worst = new ArrayList<>();

  /// The longest events that aren't in `worst`. The head is the next one to drop: the shortest, and
  /// among equally short ones the latest.
  private final PriorityQueue<Event> longest =
      new PriorityQueue<>(
          Comparator.comparingDouble(Event::seconds).thenComparingDouble(one -> -one.fromSeconds));

  private final List<String> unreadable = new ArrayList<>();
  private long count;

  private Events() {}

  /// Collects the events from an analysis report and the CSV files in its result folder.
  ///
  /// @param person the person in the report whose episodes are listed
  static Events of(
      Millrace millrace, ResultFolder folder, Report report, Optional<Report.Person> person) {
    Events events = new Events();
    RecordingClock clock = RecordingClock.of(report.start());
    // A report without `checks` is from release 0.3.0 or earlier. Its episodes are read from the
    // CSV file, and have no severity.
    if (report.checks().isEmpty()) {
      String name = person.map(Report.Person::name).orElse("");
      find(millrace, folder, "episodes.csv")
          .ifPresent(file -> events.read(file, row -> events.addEpisode(row, name, clock)));
    } else {
      person.ifPresent(events::addWorst);
    }
    find(millrace, folder, "annotations.csv")
        .ifPresent(file -> events.read(file, events::addAnnotation));
    report.ecg().stream()
        .flatMap(ecg -> ecg.noSignal().stream())
        .forEach(one ->
            events.add(
                one.fromSeconds(), one.toSeconds() - one.fromSeconds(), "ECG: " + one.reason()));
    report.ecg().flatMap(EcgSummary::atrialFibrillation).stream()
        .flatMap(found -> found.longest().stream())
        .forEach(one ->
            events.add(one.from().seconds(), one.seconds(), "ECG: possible atrial fibrillation"));
    return events;
  }

  private static Optional<Source> find(Millrace millrace, ResultFolder folder, String file) {
    return Failures.emptyOn(ErrorCode.NO_SUCH_KEY, () -> folder.source(millrace, file));
  }

  /// Counts all of a person's episodes, and adds the worst ones across all vital signs to `worst`.
  /// For each vital sign, the report gives the total number of episodes but lists only the worst.
  private void addWorst(Report.Person person) {
    person
        .signs()
        .values()
        .forEach(sign -> count += Math.max(sign.episodes(), sign.worstEpisodes().size()));
    // `withFindingSeverity` raises a mild episode to moderate if the mild episodes beyond the same
    // limit together amount to a moderate finding.
    person.signs().entrySet().stream()
        .flatMap(sign ->
            sign.getValue().worstEpisodes().stream()
                .map(it -> Map.entry(sign.getKey(), sign.getValue().withFindingSeverity(it))))
        .sorted(Map.Entry.comparingByValue(Report.Episode.WORST_FIRST))
        .limit(MAX_SHOWN)
        .forEach(entry -> worst.add(event(entry.getKey(), entry.getValue())));
  }

  private static Event event(String sign, Report.Episode episode) {
    String text =
        sign
            + (episode.low() ? " under " : " over ")
            + Figures.rounded(episode.limit())
            + (episode.low() ? "; lowest " : "; highest ")
            + Figures.rounded(episode.worst().value());
    return new Event(
        episode.fromSeconds(),
        episode.seconds(),
        text,
        sign,
        Optional.of(Badge.of(episode.severity())));
  }

  /// Returns the episodes that have a severity, worst first, followed by the other events in time
  /// order.
  public List<Event> shown() {
    return Stream.concat(
            worst.stream(), longest.stream().sorted(Comparator.comparingDouble(Event::fromSeconds)))
        .toList();
  }

  /// The total number of events, including those that aren't shown.
  public long count() {
    return count;
  }

  /// The files that could not be read to their end.
  public List<String> unreadable() {
    return unreadable;
  }

  private void read(Source file, Consumer<NamedCsvRecord> rows) {
    try (var table =
        CsvReader.builder().ofNamedCsvRecord(new InputStreamReader(file.stream(0), UTF_8))) {
      var remainingRows = table.iterator();
      for (int i = 0; i < MAX_READ_ROWS && remainingRows.hasNext(); i++) {
        rows.accept(remainingRows.next());
      }
      if (remainingRows.hasNext()) {
        unreadable.add(file.name());
      }
    } catch (CsvParseException | NoSuchElementException | NumberFormatException _) {
      unreadable.add(file.name());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Adds a row of `episodes.csv` if it belongs to `person`. Its `seconds` column is the duration.
  private void addEpisode(NamedCsvRecord row, String person, RecordingClock clock) {
    // In the CSV file, a name that looks like a spreadsheet formula is escaped with an apostrophe.
    if (List.of(person, "'" + person).contains(row.getField("person"))) {
      double from = clock.seconds(row.getField("from")).orElseThrow();
      double to = clock.seconds(row.getField("to")).orElseThrow();
      String side = row.getField("side").equals("low") ? " is low, down to " : " is high, up to ";
      add(
          from,
          number(row, "seconds").orElse(to - from),
          row.getField("channel") + side + row.getField("extreme"));
    }
  }

  /// Adds a row of `annotations.csv`. In this file, the `seconds` column is the start time.
  private void addAnnotation(NamedCsvRecord row) {
    add(
        number(row, "seconds").orElseThrow(),
        number(row, "duration").orElse(0.0),
        "Note: " + row.getField("text"));
  }

  private static Optional<Double> number(NamedCsvRecord row, String column) {
    return row.findField(column).filter(cell -> !cell.isEmpty()).map(Double::valueOf);
  }

  private void add(double fromSeconds, double seconds, String text) {
    longest.add(
        new Event(fromSeconds, seconds, text, /* sign= */ "", /* severity= */ Optional.empty()));
    count++;
    if (longest.size() > MAX_SHOWN) {
      longest.remove();
    }
  }
}
