package dev.millrace.analysis.report;

import dev.millrace.analysis.template.Template;
import dev.millrace.tables.FormatQuestion;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Collects the results while one medical recording is being analysed: row counts, warnings,
/// persons, charts, and statistics for each *channel* (vital sign or waveform). At the end,
/// `report` turns them into a `Report`. Not thread-safe.
///
/// Every input row is counted once: as kept, as a duplicate, or as rejected.
public final class Findings {
  private static final int MAX_WARNINGS = 100;
  private static final int MAX_WARNING_CHARS = 1000;

  private final Set<String> warnings = new LinkedHashSet<>();

  /// The same warnings as in `warnings`, with their codes and details.
  private final Set<Warning> warningInfo = new LinkedHashSet<>();

  private final Map<String, ChannelCounter> channels = new LinkedHashMap<>();
  private final List<Report.Person> persons = new ArrayList<>();
  private final List<Report.Chart> charts = new ArrayList<>();
  private final Map<String, Report.Sign> derivedVitalSigns = new LinkedHashMap<>();

  /// The rejected rows that have abnormal values. Had they been kept, they might have shown that
  /// the recording needs review.
  private final List<Report.SetAside> abnormalRejectedRows = new ArrayList<>();

  /// The first age of each person for which the template is not meant, by the person's name.
  private final Map<String, Report.Obstacle> obstacles = new LinkedHashMap<>();

  /// The time of each person's first row, by the person's name.
  private final Map<String, String> firstTimes = new HashMap<>();

  private Predicate<String> isIgnored = _ -> false;
  private Template.Setting setting = Template.Setting.WARD;
  private boolean proposesTemplate = true;
  private long kept;
  private long duplicates;
  private long rejected;
  private long conflicts;
  private int chartFiles;
  private Optional<String> start = Optional.empty();
  private Optional<EcgSummary> ecg = Optional.empty();
  private Optional<ScriptReport> script = Optional.empty();

  /// Counts kept rows. In a signal file, a row consists of the samples of all channels at one time.
  public void countKept(long rows) {
    kept += rows;
  }

  public void countDuplicates(long rows) {
    duplicates += rows;
  }

  public void countRejected(long rows) {
    rejected += rows;
  }

  /// Counts rows that are rejected because they contradict a kept one.
  public void countConflicts(long rows) {
    conflicts += rows;
    rejected += rows;
  }

  public long rowsIn() {
    return kept + duplicates + rejected;
  }

  public long rejectedRows() {
    return rejected;
  }

  /// Adds a warning for the user. Only the first 100 distinct warnings are kept.
  public void warn(String text) {
    warn(Warning.other(text));
  }

  public void warn(Warning warning) {
    Warning shown =
        warnings.size() < MAX_WARNINGS
            ? warning.printable(MAX_WARNING_CHARS)
            : Warning.other("more warnings are left out");
    // Shortening can give two warnings the same text, and neither code may be lost.
    warnings.add(shown.text());
    warningInfo.add(shown);
  }

  /// Returns the counter of a channel, creating it if needed. The report lists channels in the
  /// order of their first use.
  public ChannelCounter channel(String name, String unit) {
    return channels.computeIfAbsent(name, _ -> new ChannelCounter(unit));
  }

  /// Sets the date and time of second 0 in the charts.
  public void start(String dateAndTime) {
    start = Optional.of(dateAndTime);
  }

  public void addPerson(Report.Person person) {
    persons.add(person);
    person.from().ifPresent(time -> firstTimes.put(person.name(), time));
  }

  /// Adds a vital sign that was derived from a waveform. A recording with waveforms has only one
  /// person.
  public void derived(String name, Report.Sign sign) {
    derivedVitalSigns.put(name, sign);
  }

  public void setAside(Report.SetAside rows) {
    abnormalRejectedRows.add(rows);
  }

  /// Records where the *template* (the analysis settings) assumes that the recording was made: on a
  /// ward, during sleep or in daily life.
  public void setting(Template.Setting ofTemplate) {
    setting = ofTemplate;
  }

  /// Stops the report from suggesting another template. All templates that could be suggested are
  /// for adults, so they don't suit every recording.
  public void proposeNoTemplate() {
    proposesTemplate = false;
  }

  /// Sets the test for the channels that the user has chosen to leave unchecked.
  public void ignore(Predicate<String> channel) {
    isIgnored = channel;
  }

  /// Records why a person can't be judged. Only the first reason is kept. See [Report.Obstacle].
  public void obstacle(String person, String text) {
    obstacles.putIfAbsent(person, new Report.Obstacle(person, text));
  }

  /// The day of a person's first row, or else of the recording's start. Empty without a calendar.
  public Optional<LocalDate> firstDay(String person) {
    return start
        .map(time -> firstTimes.getOrDefault(person, time))
        .filter(time -> time.matches("\\d{4}-\\d\\d-\\d\\d.*"))
        .map(time -> LocalDate.parse(time.substring(0, "2027-01-31".length())));
  }

  public List<String> personNames() {
    return persons.stream().map(Report.Person::name).toList();
  }

  public void script(ScriptReport report) {
    script = Optional.of(report);
  }

  public void ecg(EcgSummary summary) {
    ecg = Optional.of(summary);
  }

  /// Allocates the file name for a new chart.
  public String chartFile() {
    return chartFile(chartFiles++);
  }

  /// Returns the file name of the chart with the given zero-based index.
  public static String chartFile(int index) {
    return "charts/" + index + ".levels";
  }

  public void addChart(Report.Chart chart) {
    charts.add(chart);
  }

  /// Builds the report. The report of a failed analysis has the row counts and the warnings, but no
  /// results.
  ///
  /// Vital signs derived from waveforms are added to the recording's only person. Abnormal rejected
  /// rows whose person isn't in the report are listed without a name. Another template is suggested
  /// if the data look as if they came from a different setting (a ward, sleep or daily life) than
  /// the current template assumes.
  ///
  /// @param questions the questions about the file's format that the user must answer before it can
  ///   be analysed, if any
  public Report report(
      String file, String template, Optional<String> failure, List<FormatQuestion> questions) {
    boolean succeeded = failure.isEmpty();
    Map<String, Report.Channel> channelStatistics = new LinkedHashMap<>();
    channels.forEach((name, counter) -> channelStatistics.put(name, counter.statistics()));
    List<Report.Person> allPersons =
        derivedVitalSigns.isEmpty()
            ? List.copyOf(persons)
            : List.of(
                (persons.isEmpty() ? Report.Person.NONE : persons.getFirst())
                    .withAddedSigns(derivedVitalSigns));
    Set<String> reportedPersons = Set.copyOf(personNames());
    return new Report(
        /* version= */ 1,
        file,
        template,
        failure,
        questions,
        rowsIn(),
        kept,
        duplicates,
        rejected,
        conflicts,
        List.copyOf(warnings),
        succeeded ? channelStatistics : Map.of(),
        start,
        succeeded ? allPersons : List.of(),
        succeeded ? ecg : Optional.empty(),
        succeeded ? List.copyOf(charts) : List.of(),
        Report.NOTICE,
        Optional.of(Report.CHECKS_VERSION),
        script,
        abnormalRejectedRows.stream()
            .map(rows ->
                reportedPersons.contains(rows.person())
                    ? rows
                    : new Report.SetAside(
                        /* person= */ "", rows.rows(), rows.line(), rows.values()))
            .toList(),
        Optional.of(setting),
        /* proposedTemplate= */ succeeded && proposesTemplate
            ? LikelySetting.of(allPersons, ecg, start)
                .filter(likely -> likely != setting)
                .map(Template.Setting::template)
            : Optional.empty(),
        List.copyOf(warningInfo),
        succeeded ? channels.keySet().stream().filter(isIgnored).toList() : List.of(),
        List.copyOf(obstacles.values()));
  }
}
