package dev.millrace.console.sql;

import static dev.millrace.base.MillraceException.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.FailureText;
import dev.millrace.console.jobs.JobSummary;
import dev.millrace.http.ErrorStatus;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectRef;
import dev.millrace.sql.Query;
import dev.millrace.sql.QueryPosition;
import dev.millrace.sql.ResultFormat;
import dev.millrace.sql.ResultTable;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The job that runs a SQL query from the console, together with its result table once that is
/// ready.
///
/// @param table the result, or empty if it isn't ready, has expired, is too large to show, or is in
///   another format, as an export is
public record QueryJob(JobSummary summary, Query query, Optional<ResultTable> table) {
  private static final long MAX_BYTES = 8 * ByteUnits.MIB;

  /// Matches one token of a query: a word, a quoted name or string, or any other single character.
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_]+|\"[^\"]*\"|'[^']*'|\\S");

  static QueryJob of(ConsoleRequest request, JobId id) {
    var summary = new JobSummary(request.jobs().progress(id), Optional.empty());
    Query query =
        Query.of(summary.job().spec().program())
            .orElseThrow(() -> invalid("job " + id + ": not a query: open it under Jobs"));
    boolean shown = query.format() == ResultFormat.TABLE && summary.job().output().isPresent();
    return new QueryJob(
        summary, query, shown ? readResultTable(request, summary.job()) : Optional.empty());
  }

  private static Optional<ResultTable> readResultTable(ConsoleRequest request, JobInfo job) {
    var bytes = new ByteArrayOutputStream();
    try {
      request
          .files()
          .get(
              new ObjectRef(job.spec().outputBucket(), job.spec().outputKey(), job.output()),
              new ByteRange.Between(0, MAX_BYTES),
              bytes);
    } catch (MillraceException e) {
      if (ErrorStatus.of(e.code()) != 404) {
        throw e;
      }
      return Optional.empty();
    }
    return bytes.size() > MAX_BYTES
        ? Optional.empty()
        : Optional.of(ResultTable.parse(bytes.toString(UTF_8)));
  }

  public String url() {
    return "/sql/" + summary.job().id();
  }

  public boolean succeeded() {
    return summary.job().state() == JobState.SUCCEEDED;
  }

  /// Describes why the query failed, worded for the page.
  public String failure() {
    FailureText text = FailureText.of(summary.job());
    return text.advice().isEmpty()
        ? text.title().replaceFirst("^job \\S+: ", "").replaceFirst("^sql: ", "")
        : text.sentences();
  }

  /// The question with which the query stopped, if it offers answers.
  public Optional<QueryQuestion> question() {
    return summary.job().failure().flatMap(message -> QueryQuestion.of(query, message));
  }

  /// The line of the query that contains the error, split around the offending word.
  public record ErrorLine(String before, String word, String after) {}

  public Optional<ErrorLine> mistake() {
    return summary.job().error().flatMap(QueryPosition::of).flatMap(this::mistakeAt);
  }

  private Optional<ErrorLine> mistakeAt(QueryPosition place) {
    String[] lines = query.sql().split("\n", -1);
    String line = place.line() <= lines.length ? lines[place.line() - 1].stripTrailing() : "";
    Matcher word = WORD.matcher(line);
    return place.column() <= line.length() && word.find(place.column() - 1)
        ? Optional.of(
            new ErrorLine(
                line.substring(0, word.start()), word.group(), line.substring(word.end())))
        : Optional.empty();
  }

  /// Whether any number in the table is rounded for display.
  public boolean rounds() {
    return table.stream()
        .anyMatch(shown ->
            shown.rows().stream()
                .anyMatch(row ->
                    IntStream.range(0, row.size())
                        .anyMatch(i ->
                            !Rounding.of(shown.columns().get(i), row.get(i)).equals(row.get(i)))));
  }

  public List<LineChart> lines() {
    return table.map(LineChart::of).orElse(List.of());
  }

  /// Returns the bar charts, which are shown only if the result has no line chart.
  public List<BarChart> charts() {
    return lines().isEmpty() ? table.map(BarChart::of).orElse(List.of()) : List.of();
  }
}
