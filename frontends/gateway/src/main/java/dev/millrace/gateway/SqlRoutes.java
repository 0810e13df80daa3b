package dev.millrace.gateway;

import static java.util.stream.Collectors.joining;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Jobs;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.JobJson;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.gateway.schema.JobSchemas;
import dev.millrace.gateway.schema.SqlRequest;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.sql.Query;
import dev.millrace.sql.ResultFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The HTTP routes that run a SQL query as a job, and return its rows. No rows are sent until the
/// query has succeeded, and the response then states its length. A failure can therefore always be
/// sent as a JSON error, and any client can detect a truncated response.
///
/// If the query outlasts the request's `wait` parameter, the response is 202 with the job's
/// progress. The client then fetches the rows with `GET /sql/{job}`.
final class SqlRoutes {
  private static final String JOB = "x-millrace-job";
  private static final String NOTES = "x-millrace-notes";
  private static final String NOTES_LEFT_OUT = "x-millrace-notes-left-out";

  /// The maximum length of the header that carries a query's notes (informational messages for the
  /// user). By default, nginx rejects a response with more than 4 KiB of headers.
  private static final int NOTES_CHARS = 3000;

  private static final String CSV = "text/csv";
  private static final String PARQUET = "application/vnd.apache.parquet";

  /// The formats by media type. `ApiNames.LINES` is `application/x-ndjson`.
  private static final Map<String, ResultFormat> FORMATS =
      Map.of(
          CSV, ResultFormat.CSV, ApiNames.LINES, ResultFormat.JSONL, PARQUET, ResultFormat.PARQUET);

  private static final Pattern WEIGHT = Pattern.compile(";\\s*q=([01](?:\\.\\d*)?)");

  static final List<CustomRoute<SqlRoutes>> ROUTES =
      List.of(
          withRows(RouteSchema.of("run-query", "POST /sql", "Runs a query and returns its rows"))
              .header("Accept", String.class, "The format of the rows; CSV by default")
              .takes(Body.bytes("text/plain"))
              .takes(SqlRequest.class)
              .handledBy(SqlRoutes::run),
          withRows(
                  RouteSchema.of(
                      "get-query-rows", "GET /sql/{job}", "Returns the rows of an earlier query"))
              .handledBy(SqlRoutes::getRows));

  private final Jobs jobs;

  SqlRoutes(Jobs jobs) {
    this.jobs = jobs;
  }

  /// Adds the `wait` parameter and the responses that both routes share to a route's description.
  private static RouteSchema withRows(RouteSchema route) {
    return route
        .query(
            "wait",
            long.class,
            "Milliseconds to wait before responding with 202 (default: no limit)")
        .responds(
            ResponseSchema.of(
                    200,
                    "The rows",
                    Body.bytes(CSV),
                    Body.bytes(ApiNames.LINES),
                    Body.bytes(PARQUET))
                .withHeaders(List.of(JOB, NOTES, NOTES_LEFT_OUT)))
        .responds(
            ResponseSchema.of(
                202, "The query is still running", Body.json(JobSchemas.Progress.class)));
  }

  private void run(Exchange exchange, Map<String, String> path) {
    Optional<Long> waitMillis = waitMillis(exchange);
    ResultFormat format = preferredFormat(exchange.headers().getOrDefault("accept", "*/*"));
    respondWithRows(exchange, jobs.submit(SqlRequests.read(exchange, format)), waitMillis, format);
  }

  private void getRows(Exchange exchange, Map<String, String> path) {
    JobProgress progress = jobs.progress(JobId.parse(path.getOrDefault("job", "")));
    Query query =
        Query.of(progress.job().spec().program())
            .orElseThrow(() ->
                MillraceException.invalid(
                    "job " + progress.job().id() + ": not a query: ask for its output instead"));
    respondWithRows(exchange, progress, waitMillis(exchange), query.format());
  }

  /// Reads the `wait` parameter, which must be between 0 and `ApiNames.POLL_MILLIS`.
  private static Optional<Long> waitMillis(Exchange exchange) {
    return exchange.query().number("wait", 0, ApiNames.POLL_MILLIS);
  }

  /// Returns the format that the client prefers, according to its `Accept` header (RFC 9110,
  /// 12.5.1). The supported type with the highest weight (`q=`) wins. At equal weight, an exact
  /// type comes before a wildcard. `*/*` and `text/*` mean CSV.
  private static ResultFormat preferredFormat(String accept) {
    return Stream.of(accept.toLowerCase(Locale.ROOT).split(",", -1))
        .filter(range -> weight(range) > 0)
        .sorted(
            Comparator.comparingDouble((String range) -> -weight(range))
                .thenComparing(range -> range.contains("*")))
        .map(range -> range.split(";", -1)[0].strip())
        .flatMap(
            type -> Stream.ofNullable(FORMATS.get(type.matches("(?:\\*|text)/\\*") ? CSV : type)))
        .findFirst()
        .orElseThrow(() ->
            MillraceException.invalid(
                "Accept: no supported format was requested: use %s, %s or %s"
                    .formatted(CSV, ApiNames.LINES, PARQUET)));
  }

  private static double weight(String range) {
    Matcher weight = WEIGHT.matcher(range);
    return weight.find() ? Double.parseDouble(weight.group(1)) : 1;
  }

  private void respondWithRows(
      Exchange exchange, JobProgress initial, Optional<Long> waitMillis, ResultFormat format) {
    JobProgress last = await(initial, waitMillis);
    JobId id = last.job().id();
    if (!last.job().state().ended()) {
      exchange.respond(Response.of(202, ApiNames.JSON, JobJson.of(last).bytes()));
      return;
    }
    if (last.job().state() != JobState.SUCCEEDED) {
      throw failure(last.job());
    }
    // Fetch the progress again, because the response to a submission lacks the notes if an earlier
    // result was reused.
    JobProgress ended = jobs.progress(id);
    Map<String, String> headers = notes(ended.notes());
    headers.put(JOB, id.toString());
    headers.putAll(JobRoutes.resultHeaders(mediaType(format)));
    headers.put("Cache-Control", "no-store");
    exchange.respond(
        200, headers, OptionalLong.of(ended.outputBytes()), body -> jobs.output(id, body));
  }

  /// Waits until the job has ended, or for at most `waitMillis` if that is present.
  private JobProgress await(JobProgress initial, Optional<Long> waitMillis) {
    long startNanos = Clock.system().nanoTime();
    JobProgress progress = initial;
    while (!progress.job().state().ended()) {
      long waited = TimeUnit.NANOSECONDS.toMillis(Clock.system().nanoTime() - startNanos);
      long left = waitMillis.isPresent() ? waitMillis.get() - waited : ApiNames.POLL_MILLIS;
      if (left <= 0) {
        break;
      }
      progress = jobs.await(initial.job().id(), progress.revision(), Duration.ofMillis(left));
    }
    return progress;
  }

  private static String mediaType(ResultFormat format) {
    return switch (format) {
      case CSV -> CSV + "; charset=utf-8";
      case JSONL -> ApiNames.LINES;
      case PARQUET -> PARQUET;
      case TSV, JSON, TABLE -> RouteSchema.BYTES;
    };
  }

  private static MillraceException failure(JobInfo job) {
    String message = job.failure().orElse("job " + job.id() + ": it was cancelled: try again");
    if (job.state() == JobState.CANCELLED || job.failures().isEmpty()) {
      return new MillraceException(
          job.state() == JobState.CANCELLED ? ErrorCode.CANCELLED : ErrorCode.JOB_FAILED, message);
    }
    // The last task failure decides the code. `LOST` means that a node or disk was unavailable, and
    // `FINAL` that a retry would have failed too.
    ErrorCode code =
        switch (job.failures().getLast().kind()) {
          case LIMIT -> ErrorCode.LIMIT_HIT;
          case LOST -> ErrorCode.UNAVAILABLE;
          case PROGRAM, FINAL ->
              stoppedWithQuestion(job) ? ErrorCode.ANSWER_NEEDED : ErrorCode.JOB_FAILED;
        };
    return new MillraceException(code, message)
        .withDetails(job.errorInfo().map(ErrorInfo::details).orElse(Map.of()));
  }

  /// Returns whether a query stopped to ask how to read a file.
  private static boolean stoppedWithQuestion(JobInfo job) {
    return job.errorInfo().filter(info -> info.reason().equals("question")).isPresent();
  }

  /// Returns headers that contain the notes as an ASCII JSON array. Notes that don't fit are
  /// omitted and counted.
  private static Map<String, String> notes(List<String> notes) {
    List<String> sent = new ArrayList<>();
    int charsLeft = NOTES_CHARS;
    for (String note : notes) {
      String json = note.chars().mapToObj(SqlRoutes::escaped).collect(joining("", "\"", "\""));
      if (json.length() < charsLeft) {
        sent.add(json);
        charsLeft -= json.length() + 1;
      }
    }
    Map<String, String> headers = new HashMap<>();
    headers.put(NOTES, "[" + String.join(",", sent) + "]");
    if (sent.size() < notes.size()) {
      headers.put(NOTES_LEFT_OUT, Integer.toString(notes.size() - sent.size()));
    }
    return headers;
  }

  /// Escapes one UTF-16 code unit for a JSON string that contains only printable ASCII.
  private static String escaped(int unit) {
    return unit < ' ' || unit > '~' || unit == '"' || unit == '\\'
        ? "\\u%04x".formatted(unit)
        : Character.toString(unit);
  }
}
