package dev.millrace.analysis.template;

import java.util.List;
import java.util.Optional;

/// How a recording is read, checked and analysed. What a template leaves out is found in the file,
/// or has a default. `docs/analysis.md` describes every field.
///
/// @param version of this format: 1
/// @param missing the texts that mean that a value is missing
/// @param person the columns that identify a person
/// @param maxDamaged the share of damaged rows above which a recording fails
public record Template(
    int version,
    String name,
    Optional<Dialect> dialect,
    Optional<Timing> clock,
    Optional<Measurements> measurements,
    List<String> person,
    List<Column> columns,
    List<String> missing,
    Optional<Duplicates> duplicates,
    Optional<Algorithm> algorithm,
    Optional<Double> maxDamaged) {

  /// How a table is written.
  ///
  /// @param decimal `point` or `comma`
  /// @param sheet of a workbook
  public record Dialect(
      Optional<String> separator,
      Optional<String> decimal,
      Optional<String> encoding,
      Optional<String> sheet) {}

  /// Where the time of a row is, and how it is written.
  ///
  /// @param date a column with the date, when `column` has only the time of day
  public record Timing(
      Optional<String> column,
      Optional<String> date,
      Optional<String> format,
      Optional<String> zone) {}

  /// The columns of a table with one row for each measurement.
  public record Measurements(String channel, String value, Optional<String> unit) {}

  /// When two rows are the same measurement, and which is kept when their values differ.
  ///
  /// @param key the columns that belong to the key besides person, time and channel
  public record Duplicates(List<String> key, Optional<Conflict> conflict) {}

  public enum Conflict {
    FIRST,
    LAST,
    FAIL
  }

  /// What is computed.
  ///
  /// @param name absent to choose by the recording
  /// @param lead of an ECG
  /// @param spo2Scale of NEWS2: 1 or 2
  /// @param cleaned false leaves `cleaned.csv` out
  public record Algorithm(
      Optional<Method> name,
      Optional<Integer> windowSeconds,
      Optional<Double> gapSeconds,
      Optional<Double> leastEpisodeSeconds,
      Optional<Integer> gridSeconds,
      Optional<Integer> spo2Scale,
      Optional<String> lead,
      Optional<Boolean> cleaned) {}

  public enum Method {
    VITALS,
    ECG
  }

  /// The column that has this name or alias.
  public Optional<Column> column(String nameInFile) {
    String folded = Column.fold(nameInFile);
    return columns.stream()
        .filter(column -> Column.fold(column.name()).equals(folded))
        .findFirst()
        .or(() ->
            columns.stream()
                .filter(
                    column -> column.aliases().stream().map(Column::fold).anyMatch(folded::equals))
                .findFirst());
  }

  /// The same template with one setting changed, as the answer to a [Doubt] does it.
  ///
  /// @param setting such as `clock.format`
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT
  public Template answer(String setting, String value) {
    return TemplateJson.with(this, setting, value);
  }

  public Optional<Method> method() {
    return algorithm.flatMap(Algorithm::name);
  }

  public Optional<String> lead() {
    return algorithm.flatMap(Algorithm::lead);
  }

  public boolean writesCleaned() {
    return algorithm.flatMap(Algorithm::cleaned).orElse(true);
  }

  public double damageThreshold() {
    return maxDamaged.orElse(0.5);
  }
}
