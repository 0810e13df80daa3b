package dev.millrace.console.jobs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.millrace.base.ErrorInfo;
import dev.millrace.base.Text;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.FailureText;
import dev.millrace.console.frame.Formats;
import dev.millrace.model.JobInfo;
import dev.millrace.model.TaskFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Summarises a job's failures: how many tasks failed, why, and what was stored nevertheless.
public record FailedJob(JobInfo job) {
  private static final int NAMED_INPUTS = 3;
  private static final int SUMMARY_CHARACTERS = 200;

  /// Tasks that failed in the same way.
  ///
  /// @param text the wording of the first task's failure
  public record Group(FailureText text, List<TaskFailure> tasks) {
    public TaskFailure first() {
      return tasks.getFirst();
    }

    /// Says where the tasks failed, such as `Failed on a.csv, b.csv, c.csv and 13 more`.
    public String location() {
      List<String> inputs =
          tasks.stream().flatMap(it -> input(it).stream()).distinct().sorted().toList();
      if (inputs.size() < 2) {
        return text.location();
      }
      return "Failed on "
          + Text.abridged(inputs.stream().map(FailureText::path).toList(), NAMED_INPUTS);
    }
  }

  /// Groups the recorded failures whose wording differs at most in the name of the input.
  public List<Group> groups() {
    return job.failures().stream()
        .collect(groupingBy(this::wordingWithoutInput, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(tasks -> new Group(FailureText.of(job, tasks.getFirst()), tasks))
        .toList();
  }

  private String wordingWithoutInput(TaskFailure task) {
    String text = FailureText.of(job, task).sentences();
    return input(task).map(name -> text.replace(name, "")).orElse(text);
  }

  private static Optional<String> input(TaskFailure task) {
    return task.errorInfo().flatMap(info -> info.detail(ErrorInfo.INPUT));
  }

  /// Returns a text such as `1 of 31 failed`, if the job has several tasks and has counted them. It
  /// mentions tasks unless each stands for one input file.
  public Optional<String> count(Formats formats) {
    boolean ofInputs = number("totalInputs") > 0;
    long all = number(ofInputs ? "totalInputs" : "tasks");
    return all < 2
        ? Optional.empty()
        : Optional.of(
            "%s of %s %sfailed"
                .formatted(
                    formats.number(number(ofInputs ? "failedInputs" : "failedTasks")),
                    formats.number(all),
                    job.spec().program().settings().each() ? "" : "tasks "));
  }

  /// The short reason that all recorded failures share, such as `Command not found: awkk`. It is
  /// empty if they differ, or if the console has only the raw message, which is too long for a
  /// heading.
  public Optional<String> reason() {
    return Optional.of(firstWording())
        .filter(it -> groups().size() < 2 && !it.advice().isEmpty())
        .map(FailureText::title);
  }

  /// Joins [#count] and [#reason], as far as they are known.
  public String headline(Formats formats) {
    String known = Stream.concat(count(formats).stream(), reason().stream()).collect(joining(": "));
    return known.isEmpty() ? "Your input files are unchanged" : known;
  }

  private FailureText firstWording() {
    return job.failures().isEmpty() ? FailureText.of(job) : groups().getFirst().text();
  }

  /// The outcome and its reason in one line, for a list.
  public String summary(Formats formats) {
    int otherReasons = groups().size() - 1;
    String title = firstWording().title().replaceFirst("^sql: ", "");
    return count(formats).map(it -> it + ": ").orElse("")
        + (title.length() > SUMMARY_CHARACTERS ? Text.head(title, SUMMARY_CHARACTERS) + "…" : title)
        + (otherReasons > 0 ? " (and " + formats.count(otherReasons, "other reason") + ")" : "");
  }

  /// The number of results that were stored. Only a job with one result for each file stores any.
  public long storedResults() {
    if (!job.spec().program().settings().each() || job.spec().outputBucket().system()) {
      return 0;
    }
    boolean allRan = number("finishedTasks") + number("failedTasks") == number("tasks");
    return Math.max(
        number("finishedTasks"), allRan ? number("totalInputs") - number("failedInputs") : 0);
  }

  public Folder outputFolder() {
    return new Folder(job.spec().outputBucket(), job.spec().outputKey().value());
  }

  /// The number of failed tasks beyond the first few, whose details the job keeps.
  public long unlistedFailures() {
    return Math.max(0, number("failedTasks") - job.failures().size());
  }

  private long number(String detail) {
    return job.errorInfo().flatMap(info -> info.number(detail)).orElse(0L);
  }
}
