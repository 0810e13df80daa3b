package dev.millrace.console.jobs;

import dev.millrace.base.Text;
import dev.millrace.client.operation.AnalysisOperations;
import dev.millrace.console.frame.OptionLabels;
import dev.millrace.console.frame.Prose;
import dev.millrace.model.BucketName;
import dev.millrace.model.InputQuery;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSpread;
import dev.millrace.model.JobState;
import dev.millrace.model.Program;
import dev.millrace.model.Remaining;
import dev.millrace.model.Step;
import dev.millrace.model.StepResult;
import dev.millrace.sql.Query;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The state of a job in words.
///
/// @param analysis the state of its analysis, if that is known. A job that can't read its recording
///   still succeeds
public record JobSummary(JobProgress progress, Optional<AnalysisOperations.State> analysis) {
  private static final int EXCERPT_CHARACTERS = 60;

  public boolean analysisFailed() {
    return analysis.equals(Optional.of(AnalysisOperations.State.FAILED));
  }

  /// Whether the job is shown as failed.
  public boolean failed() {
    return job().state() == JobState.FAILED || analysisFailed() || exitStatus() != 0;
  }

  /// The exit status of a workflow step, whose job succeeds whatever that is. 0 for other jobs.
  public int exitStatus() {
    return job().stepResult().map(StepResult::exitStatus).orElse(0);
  }

  /// The workflow run of which the job is a step.
  public Optional<String> run() {
    return job().step().map(Step::run).filter(it -> !it.isEmpty());
  }

  /// Whether the job is an analysis of which only the end of its job is known.
  private boolean unknown() {
    return analysis.isEmpty() && job().spec().program().isAnalysis();
  }

  public JobInfo job() {
    return progress.job();
  }

  public String url() {
    return JobPages.url(job().id());
  }

  public boolean ended() {
    return job().state().ended();
  }

  /// The name of its program.
  public String title() {
    return switch (job().spec().program()) {
      case Program.Executable it ->
          job()
              .step()
              .map(Step::name)
              .filter(name -> !name.isEmpty())
              .or(() -> RunCommandLine.programOf(it.command()))
              .orElse("Shell command");
      case Program.Instruction it ->
          it.isAnalysis() ? "Analysis" : it.isQuery() ? "Query" : it.name();
    };
  }

  /// Its program and its input, such as `awk on weights.csv`.
  public String title(String inputs) {
    return inputs.isBlank() || job().step().isPresent() ? title() : title() + " on " + inputs;
  }

  /// The shell command or the query that it runs, exactly as it was written.
  public Optional<String> source() {
    Program program = job().spec().program();
    return program instanceof Program.Executable it
        ? Optional.of(it.command())
        : Query.of(program).map(Query::sql);
  }

  /// The start of its command or arguments on one line, which tells similar jobs apart in a list.
  public String excerpt() {
    String arguments =
        job().spec().program() instanceof Program.Instruction it && !it.isAnalysis()
            ? String.join(" ", it.arguments())
            : "";
    return Text.printable(
        source().orElse(arguments).strip().replaceAll("\\s+", " "), EXCERPT_CHARACTERS);
  }

  /// Whether the job form can describe it. Analyses have a form of their own, and so do queries
  /// that name their files themselves. A workflow step is started only by its engine.
  public boolean fitsForm() {
    Program program = job().spec().program();
    return !program.isAnalysis()
        && !program.isStep()
        && (!program.isQuery() || InputQuery.of(program).isPresent());
  }

  /// The page on which the job can be changed and started again.
  public Optional<String> editUrl() {
    return fitsForm()
        ? Optional.of(url() + "/edit")
        : Query.of(job().spec().program()).map(_ -> "/sql/" + job().id());
  }

  public String owner() {
    return job().spec().owner().map(JobOwner::name).orElse("command line");
  }

  /// Where its result goes, if a person has said so.
  public Optional<Location> output() {
    String key = job().spec().outputKey() + (job().files().isPresent() ? "/" : "");
    return Optional.of(new Location(job().spec().outputBucket(), key))
        .filter(it -> !it.bucket().equals(BucketName.RESULTS));
  }

  /// Returns the progress of the stage that runs. It is 100 only when the job has succeeded.
  public long percent() {
    long total = Math.max(1, progress.inputBytesTotal());
    return job().state() == JobState.SUCCEEDED
        ? 100
        : Math.min(99, progress.inputBytesDone() * 100 / total);
  }

  /// Whether the job has failed and has kept its finished pieces.
  public boolean canRetryFailed() {
    return job().canRetryFailed();
  }

  /// Rewords one of its failures or notes for a person who has no terminal.
  public String plain(String message) {
    boolean query = job().spec().program().isQuery();
    return Prose.withoutTerminal(
        query ? OptionLabels.ofQuery(message) : OptionLabels.ofJob(message));
  }

  /// Why nothing of it is being computed.
  public Optional<String> waiting() {
    return ended() ? Optional.empty() : progress.spread().flatMap(JobSpread::waiting);
  }

  /// Returns the estimate of the time left. It is empty after the end, and also when all is read,
  /// because nothing says how long the programs go on then.
  public Optional<Remaining> remaining() {
    return progress.remaining().filter(left -> !ended() && left.millis() > 0);
  }

  /// One word for its state.
  public String state() {
    return switch (job().state()) {
      case ACCEPTED -> "Starting";
      case RUNNING -> waiting().isPresent() ? "Waiting" : "Running";
      case SUCCEEDED -> failed() ? "Failed" : unknown() ? "Ended" : "Done";
      case FAILED -> "Failed";
      case CANCELLED -> "Cancelled";
    };
  }

  /// The modifier of a badge or a status line.
  public String tone() {
    return switch (job().state()) {
      case ACCEPTED, RUNNING -> waiting().isPresent() ? "warn" : "live";
      case SUCCEEDED -> failed() ? "bad" : unknown() ? "plain" : "ok";
      case FAILED -> "bad";
      case CANCELLED -> "plain";
    };
  }

  public String icon() {
    return switch (job().state()) {
      case ACCEPTED, RUNNING -> waiting().isPresent() ? "clock" : "jobs";
      case SUCCEEDED -> failed() ? "error" : unknown() ? "info" : "check";
      case FAILED -> "error";
      case CANCELLED -> "close";
    };
  }

  /// Formats the time left, such as `About 7 minutes left`.
  public String timeLeft() {
    return remaining()
        .map(it -> "About " + duration(it.millis()) + " left")
        .orElse("Time left unknown");
  }

  /// Formats the range of the estimate, such as `6 minutes to 9 minutes`, unless both ends of the
  /// estimate read the same.
  public Optional<String> range() {
    return remaining()
        .filter(it -> !duration(it.leastMillis()).equals(duration(it.mostMillis())))
        .map(it -> duration(it.leastMillis()) + " to " + duration(it.mostMillis()));
  }

  /// Formats a duration, rounded to one unit and to at least a second.
  public static String duration(long millis) {
    if (millis < TimeUnit.SECONDS.toMillis(90)) {
      return rounded(millis, TimeUnit.SECONDS, "second");
    }
    return millis < TimeUnit.MINUTES.toMillis(120)
        ? rounded(millis, TimeUnit.MINUTES, "minute")
        : rounded(millis, TimeUnit.HOURS, "hour");
  }

  /// Formats a measured duration, which may be less than a second.
  public static String measured(long millis) {
    return millis < TimeUnit.SECONDS.toMillis(1) ? millis + " ms" : duration(millis);
  }

  private static String rounded(long millis, TimeUnit unit, String noun) {
    long count = Math.max(1, Math.round((double) millis / unit.toMillis(1)));
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
