package dev.millrace.console.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.client.Files;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.live.LiveData;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.NodeId;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.TaskId;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskLog;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The tabs Log and Attempts of a job, a page at a time.
public final class JobLogs {
  private static final int PAGE_LOGS = 10;
  private static final int LOG_BYTES = 8192;
  private static final int LIVE_LINES = 25;
  private static final int PAGE_ATTEMPTS = 100;

  /// The end of what one attempt wrote to its standard error.
  public record Log(
      String task, String attempt, String input, ObjectRef file, String text, boolean whole) {}

  /// A page of logs, with the address of the next one.
  ///
  /// @param unchanged whether the browser already shows the stored logs. They are then left out,
  ///   because each read counts as a download in the audit log
  public record Logs(
      JobSummary summary,
      List<RunningTask> running,
      List<Log> logs,
      boolean unchanged,
      String liveUrl,
      Optional<String> next) {}

  /// A page of attempts, with the address of the next one.
  public record Attempts(
      JobSummary summary,
      List<TaskAttempt> attempts,
      Optional<String> next,
      Function<NodeId, String> names) {}

  private JobLogs() {}

  public static void addTo(Routes routes, LiveData live) {
    routes.get("/jobs/{id}/log", request -> request.page("jobs/logs", logs(request, "")));
    routes.get(
        "/live/jobs/{id}/log",
        request ->
            request.fragment(
                "jobs/logged", logs(request, request.query().optional("shown").orElse(""))));
    routes.get("/jobs/{id}/attempts", request -> attempts(request, live));
  }

  /// How an attempt has ended, for people.
  public static String outcome(TaskAttempt attempt) {
    return switch (attempt.outcome()) {
      case RUNNING -> "Running";
      case FINISHED -> "Done";
      case LOST, ABANDONED -> "Lost";
      case FAILED -> "Failed";
      case LIMIT -> "Limit exceeded";
      case COMPARED -> "Done by a volunteer, then checked";
      case SUPERSEDED -> "Superseded by a faster attempt";
      case REFUSED -> "Invalid result";
      case BLAMED -> "Worker stopped";
      case CANCELLED -> "Cancelled";
    };
  }

  /// The end of a running task's log, short enough that its newest line stays in view.
  public static String lastLines(RunningTask task) {
    List<String> lines = task.log().text().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LIVE_LINES), lines.size()));
  }

  /// @param shown the digest of the stored logs that the browser has
  private static Logs logs(ConsoleRequest request, String shown) {
    JobId id = JobPages.id(request);
    var summary = new JobSummary(request.jobs().progress(id), Optional.empty());
    String after = request.query().optional("after").orElse("");
    String task = request.query().optional("task").orElse("");
    List<RunningTask> running =
        summary.ended() || !after.isEmpty()
            ? List.of()
            : request.jobs().running(id, new LogRequest(LOG_BYTES, Map.of())).stream()
                .filter(one -> one.log().end() > 0)
                .filter(one -> task.isEmpty() || one.task().toString().equals(task))
                .toList();
    Files files = request.files();
    ListRequest first =
        ListRequest.all(
                BucketName.LOGS, id + "/" + (task.isEmpty() ? "" : TaskId.parse(task) + "/"))
            .limitedTo(PAGE_LOGS);
    ListPage page =
        files.list(
            after.isEmpty() ? first : first.from(new ListRequest.Cursor(after, Optional.empty())));
    String digest =
        Integer.toHexString(page.entries().stream().map(Listed::version).toList().hashCode());
    boolean unchanged = !page.entries().isEmpty() && digest.equals(shown);
    String url = summary.url() + "/log";
    return new Logs(
        summary,
        running,
        unchanged ? List.of() : page.entries().stream().map(entry -> log(files, entry)).toList(),
        unchanged,
        Url.of("/live" + url, "task", task, "after", after, "shown", digest),
        page.next().map(it -> Url.of(url, "task", task, "after", it.key())));
  }

  /// The key of a log is `JOB/TASK/ATTEMPT`.
  private static Log log(Files files, Listed entry) {
    var file = new ObjectRef(BucketName.LOGS, entry.key(), Optional.of(entry.version()));
    var text = new ByteArrayOutputStream();
    long size = entry.sizeBytes();
    String input = "";
    if (size > 0) {
      ObjectInfo stored =
          files.get(file, new ByteRange.Between(Math.max(0, size - LOG_BYTES), size - 1), text);
      input = TaskLog.stored(text.toByteArray(), stored.metadata()).input();
    }
    String[] parts = (entry.key() + "//").split("/", -1);
    return new Log(parts[1], parts[2], input, file, text.toString(UTF_8), size <= LOG_BYTES);
  }

  private static void attempts(ConsoleRequest request, LiveData live) {
    var summary = new JobSummary(request.jobs().progress(JobPages.id(request)), Optional.empty());
    int from = Math.clamp(request.query().number("from").orElse(0L), 0, Integer.MAX_VALUE);
    List<TaskAttempt> found = request.jobs().pieces(summary.job().id(), from).attempts();
    request.page(
        "jobs/attempts",
        new Attempts(
            summary,
            found.stream().limit(PAGE_ATTEMPTS).toList(),
            found.stream()
                .skip(PAGE_ATTEMPTS)
                .findFirst()
                .map(it -> Url.of(summary.url() + "/attempts", "from", it.index())),
            live.names(request)));
  }
}
