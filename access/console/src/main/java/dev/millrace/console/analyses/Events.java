package dev.millrace.console.analyses;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.run.StoredSource;
import dev.millrace.client.Files;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/// The times of a result to which its charts can jump: episodes, annotations, and the stretches in
/// which an ECG has no signal. Of too many, the longest are kept. Not thread-safe.
public final class Events {
  private static final int MOST_SHOWN = 200;
  private static final int MOST_READ_ROWS = 1_000_000;

  /// One row of the list.
  public record Event(double fromSeconds, double seconds, String text) {}

  private final PriorityQueue<Event> longest =
      new PriorityQueue<>(
          Comparator.comparingDouble(Event::seconds).thenComparingDouble(one -> -one.fromSeconds));
  private final List<String> unreadable = new ArrayList<>();
  private long count;

  private Events() {}

  /// @param names of the files in the folder
  static Events of(
      Files files, ResultFolder folder, List<String> names, Report report, String person) {
    Events events = new Events();
    RecordingClock clock = RecordingClock.of(report.start());
    if (names.contains("episodes.csv")) {
      events.read(
          StoredSource.of(files, folder.ref("episodes.csv")),
          row -> events.addEpisode(row, person, clock));
    }
    if (names.contains("annotations.csv")) {
      events.read(StoredSource.of(files, folder.ref("annotations.csv")), events::addAnnotation);
    }
    report.ecg().stream()
        .flatMap(ecg -> ecg.noSignal().stream())
        .forEach(one ->
            events.add(
                one.fromSeconds(), one.toSeconds() - one.fromSeconds(), "ECG: " + one.reason()));
    return events;
  }

  /// In the order of time.
  public List<Event> shown() {
    return longest.stream().sorted(Comparator.comparingDouble(Event::fromSeconds)).toList();
  }

  public long count() {
    return count;
  }

  /// The files that could not be read to their end.
  public List<String> unreadable() {
    return unreadable;
  }

  private void read(StoredSource file, Consumer<NamedCsvRecord> rows) {
    try (var table =
        CsvReader.builder().ofNamedCsvRecord(new InputStreamReader(file.stream(0), UTF_8))) {
      var rest = table.iterator();
      for (int i = 0; i < MOST_READ_ROWS && rest.hasNext(); i++) {
        rows.accept(rest.next());
      }
      if (rest.hasNext()) {
        unreadable.add(file.name());
      }
    } catch (CsvParseException | NoSuchElementException | NumberFormatException _) {
      unreadable.add(file.name());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void addEpisode(NamedCsvRecord row, String person, RecordingClock clock) {
    // A name that looks like a formula has an apostrophe before it.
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
    longest.add(new Event(fromSeconds, seconds, text));
    if (++count > MOST_SHOWN) {
      longest.remove();
    }
  }
}
