package dev.millrace.analysis.cohort;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.client.operation.CohortOperations.RecordingSummary;
import dev.millrace.client.operation.CohortOperations.SignSummary;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.Source;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Builds `cohort.csv`, the table that summarizes many analyzed recordings. It has one row for each
/// recording and person, with the review outcome and the statistics ("figures") of each vital sign.
/// Not thread-safe.
public final class CohortTable {
  public static final String FILE = "cohort.csv";

  /// The maximum number of vital signs that get columns, chosen by how many rows have them.
  /// Spreadsheets can't open a table with more than 16,384 columns.
  private static final int MAX_VITAL_SIGNS = 500;

  private static final String HEADER =
      "recording,folder,file,person,state,from,to,seconds,coverage,needs_look,reasons,warnings,"
          + "rows_in,rows_kept";

  /// The columns that follow `HEADER`. They can't be added to it, because `isCohortTable` must also
  /// recognize tables from older releases, which lack them.
  private static final List<String> ASSESSMENT_COLUMNS =
      List.of("outcome", "checked", "worst_episode", "severity", "not_checked");

  private static final String UNIT = "unit";

  /// One recording, which gives a row for each person in it.
  private record Entry(String name, String folder, String file, RecordingSummary summary) {}

  /// The columns of one vital sign. `figures` has the name of each statistic that at least one row
  /// has for that sign, and `rows` counts the rows that have the sign.
  private static final class Columns {
    final Set<String> figures = new LinkedHashSet<>();
    int rows;
  }

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Columns> columnsByVitalSign = new LinkedHashMap<>();

  /// Whether a file is a generated cohort table, as opposed to a user's own file with the same
  /// name.
  public static boolean isCohortTable(Source file) {
    return Arrays.equals(file.bytes(0, HEADER.length()), HEADER.getBytes(US_ASCII));
  }

  public int rows() {
    return entries.stream().mapToInt(entry -> entry.summary.persons().size()).sum();
  }

  /// Adds a recording.
  ///
  /// @param name the recording's name. If it includes a folder, as `ward3/bed1` does, that part
  ///   goes into the `folder` column
  /// @param parent the name of the folder that contains the recording's files, which goes into that
  ///   column otherwise
  /// @param file the name of the recording's main file
  public void add(String name, String parent, String file, RecordingSummary summary) {
    int slash = name.lastIndexOf('/');
    entries.add(new Entry(name, slash < 0 ? parent : name.substring(0, slash), file, summary));
    for (PersonSummary person : summary.persons()) {
      for (SignSummary sign : person.signs()) {
        Columns columns = columnsByVitalSign.computeIfAbsent(sign.name(), _ -> new Columns());
        if (!sign.unit().isEmpty()) {
          columns.figures.add(UNIT);
        }
        columns.figures.addAll(sign.figures().keySet());
        columns.rows++;
      }
    }
  }

  public byte[] toCsv() {
    // Each statistic of each vital sign gets a column, such as `HR_mean`. The vital signs that
    // occur in the most rows come first.
    List<String> columns =
        columnsByVitalSign.entrySet().stream()
            .sorted((one, other) -> other.getValue().rows - one.getValue().rows)
            .limit(MAX_VITAL_SIGNS)
            .flatMap(sign -> sign.getValue().figures.stream().map(it -> sign.getKey() + "_" + it))
            .toList();
    var bytes = new ByteArrayOutputStream();
    CsvWriter table = new CsvWriter(bytes);
    try {
      List.of(HEADER.split(",", -1)).forEach(table::text);
      ASSESSMENT_COLUMNS.forEach(table::text);
      columns.forEach(table::text);
      table.endRow();
      for (Entry entry : entries) {
        for (PersonSummary person : entry.summary.persons()) {
          write(table, entry, person, columns);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(
      CsvWriter table, Entry entry, PersonSummary person, List<String> columns) throws IOException {
    RecordingSummary summary = entry.summary;
    // The columns of `HEADER`. `needs_look` is `yes` if there is any reason to review the row.
    table
        .text(entry.name)
        .text(entry.folder)
        .text(entry.file)
        .text(person.name())
        .text(summary.failure().isPresent() ? "failed" : "done")
        .text(person.from().orElse(""))
        .text(person.to().orElse(""))
        .number(person.seconds().orElse(Double.NaN))
        .number(person.coverage().orElse(Double.NaN))
        .text(person.reasons().isEmpty() ? "no" : "yes")
        .text(String.join(" | ", person.reasons()))
        .text(String.join(" | ", summary.warnings()))
        .number(summary.rowsIn())
        .number(summary.kept());
    // The `ASSESSMENT_COLUMNS`. Summaries from release 0.3.0 have no assessment.
    Optional<Assessment> assessment = person.assessment();
    table
        .text(
            assessment
                .map(Assessment::outcome)
                .orElse(Assessment.Outcome.NOT_JUDGED)
                .name()
                .toLowerCase(Locale.ROOT))
        .text(String.join(" | ", assessment.map(Assessment::checked).orElse(List.of())))
        .text(assessment.flatMap(Assessment::worstEpisode).orElse(""))
        .text(
            assessment
                .flatMap(Assessment::severity)
                .map(it -> it.name().toLowerCase(Locale.ROOT))
                .orElse(""))
        .text(String.join(" | ", assessment.map(Assessment::notChecked).orElse(List.of())));
    // The vital signs' columns, which stay empty for a statistic that this person lacks.
    Map<String, String> cells = new HashMap<>();
    for (SignSummary sign : person.signs()) {
      cells.put(sign.name() + "_" + UNIT, sign.unit());
      sign.figures()
          .forEach((name, value) -> cells.put(sign.name() + "_" + name, CsvWriter.plain(value)));
    }
    columns.forEach(column -> table.text(cells.getOrDefault(column, "")));
    table.endRow();
  }
}
