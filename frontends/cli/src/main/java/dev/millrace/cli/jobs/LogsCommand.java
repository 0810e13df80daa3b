package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.TaskId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Shows the standard error of a job's program, for each attempt.
public final class LogsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("N", "Show only this task's log. 'millrace job ID' lists the task numbers", "--task")
        .words("ID", 1, 1, "The job to show");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    JobId id = JobText.parse(arguments.word(0));
    session.jobs().progress(id); // throws when there is no such job
    Optional<TaskId> task =
        arguments.parse("--task", TaskId::parse, "write a number such as 7 or 1.0");
    Files files = session.files();
    List<Attempt> attempts = attempts(files, id, task);
    if (session.json()) {
      session.printJson(attempts.stream(), attempt -> json(attempt, read(files, attempt.key())));
      return;
    }
    for (Attempt attempt : attempts) {
      String log = read(files, attempt.key());
      session.line("task " + attempt.task() + ", attempt " + attempt.number() + ":");
      log.lines().forEach(line -> session.line("  " + Printable.of(line)));
    }
  }

  /// Lists the attempts that have logs. They are sorted by number, because in the text order of
  /// their keys 10 comes before 2.
  private static List<Attempt> attempts(Files files, JobId id, Optional<TaskId> task) {
    return StoredListing.all(files, BucketName.LOGS, id + "/").stream()
        .map(item -> Attempt.parse(item.name()))
        .filter(attempt -> task.isEmpty() || task.get().equals(attempt.task()))
        .sorted(Comparator.comparing(Attempt::task).thenComparingInt(Attempt::number))
        .toList();
  }

  /// The parts of a log's key.
  private record Attempt(String key, TaskId task, int number) {
    static Attempt parse(String key) {
      String[] parts = key.substring(key.indexOf('/') + 1).split("/", -1);
      return new Attempt(key, TaskId.parse(parts[0]), Integer.parseInt(parts[1]));
    }
  }

  private static String read(Files files, String key) {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    files.get(ObjectRef.current(BucketName.LOGS, new ObjectKey(key)), ByteRange.whole(), log);
    return log.toString(StandardCharsets.UTF_8);
  }

  private static Map<String, @Nullable Object> json(Attempt attempt, String log) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("task", attempt.task().toString());
    fields.put("attempt", attempt.number());
    fields.put("log", log);
    return fields;
  }
}
