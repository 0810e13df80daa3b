package dev.millrace.console.frame;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import dev.millrace.base.Text;
import dev.millrace.model.JobInfo;
import dev.millrace.model.TaskFailure;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The console's wording of a failed job, task or rule. The stored message is written for the
/// command line, so this class builds a new text from the failure's [ErrorInfo], which holds a
/// machine-readable reason and named details. All parts are plain text.
///
/// If the console has no wording for the reason, or an earlier release stored no `ErrorInfo`, the
/// original message is shown without its command-line advice.
///
/// @param title a heading such as `Command not found: awkk`, without a full stop
/// @param advice complete sentences, or an empty string
/// @param location text such as `Failed on mouse-1/weights.csv`, or an empty string
/// @param technical the message that the command line shows, or an empty string if `title` is that
///   message
public record FailureText(String title, String advice, String location, String technical) {
  /// The failure of a job as a whole.
  public static FailureText of(JobInfo job) {
    return of(
        new ErrorMessage(job.failure().orElse(""), job.errorInfo()),
        job.spec().program().isQuery());
  }

  public static FailureText of(JobInfo job, TaskFailure task) {
    return of(task.error(), job.spec().program().isQuery());
  }

  /// Describes the failure of a rule (which runs jobs on files automatically), or of one of its
  /// files.
  public static FailureText of(String message, Optional<ErrorInfo> info) {
    return of(new ErrorMessage(message, info), /* query= */ false);
  }

  /// @param query whether the failed job is an SQL query, whose page has different options
  private static FailureText of(ErrorMessage error, boolean query) {
    String location = error.info().map(FailureText::location).orElse("");
    Optional<Wording> consoleWording = error.info().flatMap(info -> wording(info, query));
    if (consoleWording.isPresent()) {
      // A hint that came with the error takes precedence over the console's general advice.
      String advice =
          error
              .info()
              .flatMap(info -> info.detail(ErrorInfo.HINT))
              .map(FailureText::hint)
              .filter(hint -> !hint.isEmpty())
              .orElse(consoleWording.get().advice());
      return new FailureText(consoleWording.get().title(), advice, location, error.text());
    }
    if (!query && error.info().filter(info -> info.reason().equals("question")).isPresent()) {
      // A rule's query has asked how to read a file. The rule's form has a field for the answer.
      return new FailureText(
          error.text().replace("add --answer ", "edit the rule, and enter under “answer”: "),
          "",
          location,
          error.text());
    }
    // Replace options such as `--as-file` with the labels of their form fields, and then remove any
    // advice that needs a terminal.
    String plain =
        MessageSentences.withoutTerminal(
            query ? OptionLabels.ofQuery(error.text()) : OptionLabels.ofJob(error.text()));
    return new FailureText(plain, "", location, plain.equals(error.text()) ? "" : error.text());
  }

  /// The title and the advice, for places that have only one paragraph.
  public String sentences() {
    return (title + (title.matches("(?s).*[.?]") ? " " : ". ") + advice).strip();
  }

  private record Wording(String title, String advice) {}

  private static Optional<Wording> wording(ErrorInfo info, boolean query) {
    if (info.is(ErrorCode.QUOTA_EXCEEDED)) {
      return quota(info);
    }
    // `lastLine` is the last line that the command wrote to standard error.
    String lastLineSuffix = info.detail("lastLine").map(line -> ": “" + line + "”").orElse("");
    String defaultAdvice = "Check the command and its input.";
    return switch (info.reason()) {
      case "command-not-found" ->
          info.detail("command")
              .map(command ->
                  new Wording(
                      "Command not found: " + command,
                      "Check its spelling, or run the job in an environment that has it."));
      case "exit-code" ->
          info.number("exitCode")
              .map(code ->
                  new Wording(
                      "The command exited with code " + code + lastLineSuffix,
                      exitAdvice(code, info).orElse(defaultAdvice)));
      case "signal" ->
          info.number("signal")
              .map(signal ->
                  new Wording(
                      "The command was stopped by signal " + signal + lastLineSuffix,
                      defaultAdvice));
      case "memory-limit" ->
          limit("Out of memory", limits(info, ByteUnits::format), "Memory", query);
      case "scratch-limit" ->
          limit(
              "Out of temporary space", limits(info, ByteUnits::format), "Temporary space", query);
      case "output-limit" ->
          limit("Too much output", limits(info, ByteUnits::format), "Output limit", query);
      case "process-limit" ->
          limit(
              "Too many processes and threads",
              limits(info, String::valueOf),
              "Process limit",
              query);
      case "time-limit" ->
          limit("Out of time", limits(info, FailureText::duration), "Time limit", query);
      case "node-lost" ->
          Optional.of(new Wording("A machine stopped responding", "Run the job again."));
      case "store-paused" ->
          Optional.of(
              new Wording(
                  "Rules are paused because the store was restored from a backup",
                  "An administrator can resume them."));
      case "outage" ->
          Optional.of(
              new Wording("A machine isn’t responding", "The rule will try again automatically."));
      default -> Optional.empty();
    };
  }

  /// Returns specific advice for two exit codes. A shell exits with 126 if it finds a program but
  /// can't execute it. Tools such as `grep` exit with 1, without a message, if nothing matches.
  private static Optional<String> exitAdvice(long code, ErrorInfo info) {
    if (code == 126) {
      return Optional.of("The program can’t be executed on this machine.");
    }
    return code == 1 && info.detail("lastLine").isEmpty()
        ? Optional.of(
            "If that only means that nothing was found, enter 0,1 under “Success exit codes”.")
        : Optional.empty();
  }

  private static Optional<Wording> quota(ErrorInfo info) {
    // The detail `summary` names a rule's summary file, if that is what couldn't be written.
    String summary = info.detail("summary").map(name -> name + " is out of date. ").orElse("");
    return info.detail("bucket")
        .map(name -> "bucket “" + name + "”")
        .or(() -> info.detail("account").map(name -> "account “" + name + "”"))
        .map(subject ->
            new Wording(
                "The result doesn’t fit in the quota of " + subject,
                summary
                    + "Permanently delete some files, or ask an administrator for a larger quota."));
  }

  /// Returns the wording for a task that exceeded a limit.
  ///
  /// @param field the limit's label in the job form
  /// @param query whether the job is an SQL query, whose page has no such field
  private static Optional<Wording> limit(
      String title, Optional<String> value, String field, boolean query) {
    return Optional.of(
        new Wording(
            title + value.map(it -> " (limit: " + it + ")").orElse(""),
            query
                ? "Ask an administrator to run it with a higher limit."
                : "Raise “" + field + "” in the options, and run it again."));
  }

  /// Formats the limit that the job set, followed by that of the retry if it was higher.
  private static Optional<String> limits(ErrorInfo info, Function<Long, String> format) {
    return info.number("limit")
        .map(format)
        .map(last ->
            info.number("requestedLimit")
                .map(
                    requested -> format.apply(requested) + ", raised to " + last + " for the retry")
                .orElse(last));
  }

  private static String duration(long millis) {
    long minute = TimeUnit.MINUTES.toMillis(1);
    long second = TimeUnit.SECONDS.toMillis(1);
    return millis % minute == 0
        ? millis / minute + " min"
        : millis % second == 0 ? millis / second + " s" : millis + " ms";
  }

  /// Turns a command-line hint into a sentence for the console, or into "" if nothing is left.
  private static String hint(String hint) {
    String text = MessageSentences.withoutTerminal(OptionLabels.ofJob(hint));
    return text.isEmpty() ? "" : Text.capitalized(text) + ".";
  }

  /// Says which input a task failed on. If the task had several, the details give only the first
  /// (`INPUT`), the last (`lastInput`) and their number (`inputs`).
  private static String location(ErrorInfo info) {
    return info.detail(ErrorInfo.INPUT)
        .map(FailureText::path)
        .map(first ->
            info.detail("lastInput")
                .map(last ->
                    "Failed on one of %s files, from %s to %s"
                        .formatted(info.number("inputs").orElse(2L), first, path(last)))
                .orElse("Failed on " + first))
        .orElse("");
  }

  /// Removes `mr://BUCKET/` from an input's name.
  public static String path(String input) {
    return input.replaceFirst("^mr://[^/]+/", "");
  }
}
