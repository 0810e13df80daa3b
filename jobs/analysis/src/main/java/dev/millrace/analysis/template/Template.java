package dev.millrace.analysis.template;

import dev.millrace.tables.Dialect;
import dev.millrace.tables.Numbers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/// The settings that specify how a patient monitor recording is read, checked and analysed.
/// Anything that a template omits is detected from the file or has a default. If a file is
/// ambiguous, the analysis asks a question, and the user's *answer* is applied as a changed
/// setting. `docs/analysis.md` describes every field.
///
/// @param version the version of the template format, which must be 1
/// @param dialect the table's format, such as its separator and decimal mark
/// @param clock where and how the table gives the time of each row
/// @param person the columns that identify a person
/// @param columns the known columns and channels, with their possible values and normal ranges
/// @param missing the cell texts that denote a missing value
/// @param maxDamaged the fraction of damaged rows above which the analysis fails
/// @param files settings that apply only to some files
/// @param units the unit of each column whose heading has none, by its name in the file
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
    Optional<Double> maxDamaged,
    Optional<List<FileAnswer>> files,
    Optional<Map<String, String>> units) {

  /// The answer that means that a table has no person column, or that a column is not a vital sign.
  public static final String NONE = "none";

  /// The value of `clock.rate` for a table that lists the intervals between heartbeats.
  public static final String BEATS = "beats";

  /// Which column holds the time of a row, and how it is written.
  ///
  /// @param date the column with the date, if `column` has only the time of day
  /// @param rate the rows per second, which may be a fraction such as `1/60`, or [#BEATS]. Used if
  ///   the table has no times or its times are sample numbers, and to infer a missing time unit
  public record Timing(
      Optional<String> column,
      Optional<String> date,
      Optional<String> format,
      Optional<String> zone,
      Optional<String> rate) {
    /// Returns the rate, if it is a number or a fraction between 1e-6 and 1e6.
    public OptionalDouble perSecond() {
      return rate.stream()
          .map(text -> text.split("/", 2))
          .mapToDouble(parts ->
              Numbers.parse(parts[0], '.') / (parts.length == 1 ? 1 : Numbers.parse(parts[1], '.')))
          .filter(number -> number >= 1e-6 && number <= 1e6)
          .findFirst();
    }
  }

  /// The columns of a table with one row for each measurement.
  ///
  /// @param channel the column that says what was measured, with cells such as `HR` and `SpO2`
  public record Measurements(
      Optional<String> channel, Optional<String> value, Optional<String> unit) {}

  /// Defines when two rows are the same measurement, and which one is kept if their values differ.
  ///
  /// @param key the columns that belong to the key in addition to person, time and channel
  public record Duplicates(List<String> key, Optional<Conflict> conflict) {}

  /// What to do if duplicate rows have different values: keep the first, keep the last, or fail.
  public enum Conflict {
    FIRST,
    LAST,
    FAIL
  }

  /// Selects and configures the computation.
  ///
  /// @param name the method; if absent, it is chosen according to the recording
  /// @param windowSeconds the length of the time windows over which statistics are computed
  /// @param lead the ECG lead to analyse
  /// @param gapSeconds the longest time between two values that doesn't count as a gap
  /// @param leastEpisodeSeconds how long values must be abnormal to be listed as an episode
  /// @param gridSeconds the time step to which the vital signs are resampled in `grid.csv`
  /// @param spo2Scale the SpO2 scale of NEWS2 (National Early Warning Score 2), 1 or 2
  /// @param cleaned false to omit `cleaned.csv`
  /// @param script a lab's stored script, which runs after the built-in algorithm
  /// @param environment the stored environment for that script
  /// @param setting where the recording was made; [Setting#WARD] by default
  /// @param news2 false for children, to whom the score and its thresholds don't apply
  public record Algorithm(
      Optional<Method> name,
      Optional<Integer> windowSeconds,
      Optional<Double> gapSeconds,
      Optional<Double> leastEpisodeSeconds,
      Optional<Integer> gridSeconds,
      Optional<Integer> spo2Scale,
      Optional<String> lead,
      Optional<Boolean> cleaned,
      Optional<String> script,
      Optional<String> environment,
      Optional<Setting> setting,
      Optional<Boolean> news2) {}

  /// The clinical setting in which a recording was made, which determines what counts as normal in
  /// it. (Elsewhere in this class, a "setting" is a field of the template.)
  public enum Setting {
    WARD,
    SLEEP,
    DAILY_LIFE;

    /// Returns the name of the built-in template for this setting.
    public String template() {
      return switch (this) {
        case WARD -> "standard";
        case SLEEP -> "sleep";
        case DAILY_LIFE -> "daily-life";
      };
    }
  }

  public enum Method {
    VITALS,
    ECG
  }

  /// Returns the template's column for a name that appears in a file. The name is first compared
  /// with the columns' names and aliases. If none matches, [NameWords] tries to work out from the
  /// name's words which vital sign it means.
  public Optional<Column> column(String nameInFile) {
    return findByNameOrAlias(nameInFile)
        .or(() ->
            Optional.of(NameWords.of(nameInFile))
                .filter(NameWords::understood)
                .flatMap(NameWords::vitalSign)
                .flatMap(this::findByNameOrAlias));
  }

  /// The column that has this name or alias.
  public Optional<Column> findByNameOrAlias(String nameInFile) {
    String normalized = Column.normalizeName(nameInFile);
    return columns.stream()
        .filter(column -> Column.normalizeName(column.name()).equals(normalized))
        .findFirst()
        .or(() ->
            columns.stream()
                .filter(column ->
                    column.aliases().stream()
                        .map(Column::normalizeName)
                        .anyMatch(normalized::equals))
                .findFirst());
  }

  /// Returns this template with one setting changed. This is how the answer to a
  /// [dev.millrace.tables.FormatQuestion] is applied.
  ///
  /// @param setting the setting's path, such as `clock.format`
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT
  public Template withAnswer(String setting, String value) {
    return TemplateJson.withSetting(this, setting, value);
  }

  /// Returns this template with a setting that holds only for some files.
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT
  public Template withAnswer(FileAnswer answer) {
    // Apply the setting once only to validate it.
    var _ = withFiles(List.of()).withAnswer(answer.setting(), answer.value());
    return withFiles(Stream.concat(files.orElse(List.of()).stream(), Stream.of(answer)).toList());
  }

  /// Returns the template for one file, with that file's settings applied and all per-file settings
  /// removed.
  public Template forFile(String path) {
    Template result = withFiles(List.of());
    for (FileAnswer answer : files.orElse(List.of())) {
      result =
          answer.appliesTo(path) ? result.withAnswer(answer.setting(), answer.value()) : result;
    }
    return result;
  }

  Template withColumns(List<Column> others) {
    return new Template(
        version,
        name,
        dialect,
        clock,
        measurements,
        person,
        others,
        missing,
        duplicates,
        algorithm,
        maxDamaged,
        files,
        units);
  }

  Template withFiles(List<FileAnswer> answers) {
    return new Template(
        version,
        name,
        dialect,
        clock,
        measurements,
        person,
        columns,
        missing,
        duplicates,
        algorithm,
        maxDamaged,
        Optional.of(answers).filter(list -> !list.isEmpty()),
        units);
  }

  /// The unit that the user has stated for a column of the file.
  public Optional<String> unitOf(String nameInFile) {
    String normalized = Column.normalizeName(nameInFile);
    return units.orElse(Map.of()).entrySet().stream()
        .filter(entry -> Column.normalizeName(entry.getKey()).equals(normalized))
        .map(Map.Entry::getValue)
        .reduce((_, later) -> later);
  }

  /// Whether the user has chosen to leave a column unchecked, by listing it without limits. The
  /// mean pressures in the templates for children have no limits either, but nobody chose that.
  public boolean ignores(String name) {
    return findByNameOrAlias(name)
        .filter(column -> !column.hasLimits())
        .filter(column -> column.min().isEmpty() || !column.name().matches("[AN]?BPMean"))
        .isPresent();
  }

  public Optional<Method> method() {
    return algorithm.flatMap(Algorithm::name);
  }

  public Setting setting() {
    return algorithm.flatMap(Algorithm::setting).orElse(Setting.WARD);
  }

  /// Whether NEWS2 and the thresholds for adults apply.
  public boolean usesNews2() {
    return algorithm.flatMap(Algorithm::news2).orElse(true);
  }

  public Optional<String> lead() {
    return algorithm.flatMap(Algorithm::lead);
  }

  /// Whether `cleaned.csv` is needed, for the result or for a script.
  public boolean writesCleaned() {
    return keepsCleaned() || algorithm.flatMap(Algorithm::script).isPresent();
  }

  /// Whether `cleaned.csv` is part of the result.
  public boolean keepsCleaned() {
    return algorithm.flatMap(Algorithm::cleaned).orElse(true);
  }

  public double damageThreshold() {
    return maxDamaged.orElse(0.5);
  }
}
