package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.Files;
import dev.millrace.client.JobLogReader;
import dev.millrace.client.api.TaskJson;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.TaskId;
import dev.millrace.model.catalog.LogName;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskLog;
import dev.millrace.sync.StoredListing;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Shows the standard error of a job's program, for each attempt.
public final class LogsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("N", "Show only this task's log. 'millrace job ID' lists the task numbers", "--task")
        .flag(
            "Keep printing new lines, each prefixed with its input, until the job has ended",
            "-f",
            "--follow")
        .words("ID", 1, 1, "The job to show, or a workflow run for its engine's output");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    if (WorkflowRuns.isRunId(arguments.word(0))) {
      arguments.rejectIfPresent(List.of("--task"), "can't be used with a workflow run");
      WorkflowRuns.printLog(arguments.word(0), arguments.flag("--follow"), session);
      return;
    }
    JobId id = JobText.parse(arguments.word(0));
    session.jobs().progress(id); // throws when there is no such job
    Optional<TaskId> task =
        arguments.parse("--task", TaskId::parse, "use a number such as 7 or 1.0");
    if (arguments.flag("--follow")) {
      follow(new JobLogReader(session.jobs(), session.files(), id, task), session);
      session.flush();
      session.jobs().progress(id).job().failure().ifPresent(session::printNotice);
      return;
    }
    session.list(attempts(id, task, session), LogsCommand::json, it -> print(it, session));
  }

  private static void follow(JobLogReader reader, Session session) {
    reader.follow(
        line -> {
          if (session.json()) {
            session.line(new String(TaskJson.of(line).bytes(), UTF_8));
          } else {
            LogText.print(line, session::line);
          }
        },
        () -> {
          session.flush();
          session.stop().check();
          return true;
        });
  }

  private record Attempt(LogName name, TaskLog log, boolean running) {}

  /// The attempts that have logs, in order. Stored logs are read one at a time.
  private static Stream<Attempt> attempts(JobId id, Optional<TaskId> task, Session session) {
    Map<LogName, Attempt> running = new HashMap<>();
    for (RunningTask one :
        session.jobs().running(id, new LogRequest(TaskLog.MAX_BYTES, Map.of()))) {
      var name = new LogName(id, one.task(), one.attempt());
      if (one.log().end() > 0) {
        running.put(name, new Attempt(name, one.log(), true));
      }
    }
    Stream<LogName> stored =
        StoredListing.all(session.files(), BucketName.LOGS, id + "/").stream()
            .map(item -> LogName.parse(new ObjectKey(item.name())));
    return Stream.concat(stored, running.keySet().stream())
        .distinct()
        .filter(name -> task.isEmpty() || task.get().equals(name.task()))
        .sorted(LogName.ORDER)
        .map(name ->
            Objects.requireNonNullElseGet(running.get(name), () -> read(session.files(), name)));
  }

  private static Attempt read(Files files, LogName name) {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    ObjectInfo file =
        files.get(ObjectRef.current(BucketName.LOGS, name.key()), ByteRange.whole(), log);
    return new Attempt(name, TaskLog.stored(log.toByteArray(), file.metadata()), false);
  }

  private static void print(Attempt attempt, Session session) {
    String note =
        attempt.running()
            ? " (running"
                + (attempt.log().input().isEmpty() ? "" : ", ")
                + Printable.of(attempt.log().input())
                + ")"
            : "";
    session.line(
        "task " + attempt.name().task() + ", attempt " + attempt.name().tried() + note + ":");
    attempt.log().text().lines().forEach(line -> session.line("  " + Printable.of(line)));
  }

  private static JsonFields json(Attempt attempt) {
    return new JsonFields()
        .with("task", attempt.name().task().toString())
        .with("attempt", attempt.name().tried())
        .with("log", attempt.log().text())
        .with("input", attempt.log().input())
        .with("running", attempt.running());
  }
}
