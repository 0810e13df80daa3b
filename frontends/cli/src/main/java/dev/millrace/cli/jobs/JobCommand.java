package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.KeptOutputText;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.ProvenanceViews;
import dev.millrace.cli.show.WorkJsonViews;
import dev.millrace.cli.show.WorkText;
import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.model.JobFiles;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSpread;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.RunningTask;
import java.util.List;
import java.util.Optional;

/// The `job` command, which shows one job. A job splits its input into *pieces*, and runs one task
/// for each. An *attempt* is one execution of a task on a worker.
public final class JobCommand implements Command {

  @Override
  public void define(Syntax syntax) {
    syntax
        .flag("Wait for the job to finish, and exit with 1 unless it succeeded", "--wait")
        .flag("List every task attempt with its node, slot, timing and outcome", "--pieces")
        .words("ID", /* fewest= */ 1, /* most= */ 1, "The job to show");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    JobId id = JobText.parse(arguments.word(0));
    Jobs jobs = session.jobs();
    JobProgress now = jobs.progress(id);
    JobProgress progress =
        arguments.flag("--wait") ? jobs.awaitEnd(now, session.stop()::check) : now;
    Optional<JobHistory> history =
        arguments.flag("--pieces")
            ? Optional.of(JobHistory.whole(fromAttempt -> jobs.pieces(id, fromAttempt)))
            : Optional.empty();
    if (session.json()) {
      JsonFields fields = JsonViews.job(progress, jobs.explain(id, Integer.MAX_VALUE).inputs());
      history.ifPresent(whole -> fields.withAll(WorkJsonViews.history(whole)));
      fields.withAll(WorkJsonViews.resources(jobs.usage(id), running(progress, session)));
      session.printJson(fields);
    } else {
      printDetails(progress, jobs.explain(id, Explanation.SHOWN_INPUTS), session);
      JobInfo job = progress.job();
      history.ifPresent(whole -> printAttempts(whole, job, session));
    }
    if (arguments.flag("--wait")) {
      reportUnlessSucceeded(progress.job(), session);
    }
  }

  private static void reportUnlessSucceeded(JobInfo job, Session session) {
    switch (job.state()) {
      case FAILED -> session.report(ErrorCode.JOB_FAILED, "job " + job.id() + ": it failed");
      case CANCELLED ->
          session.report(ErrorCode.CANCELLED, "job " + job.id() + ": it was cancelled");
      case ACCEPTED, RUNNING, SUCCEEDED -> {}
    }
  }

  private static List<RunningTask> running(JobProgress progress, Session session) {
    return progress.job().state().ended()
        ? List.of()
        : session.jobs().running(progress.job().id(), LogRequest.NONE);
  }

  private static void printUsage(JobInfo job, Session session) {
    ResourceUsage usage = session.jobs().usage(job.id());
    if (usage.isKnown()) {
      session.field("cpu time", Printable.duration(usage.cpuMillis()));
    }
    if (usage.peakMemoryBytes() > 0) {
      session.field(
          "memory",
          "%s peak for one task (--memory was %s)"
              .formatted(
                  ByteUnits.format(usage.peakMemoryBytes()),
                  ByteUnits.format(job.spec().options().limits().memoryBytes())));
    }
  }

  /// Prints a table of the nodes that have worked on the job, and one of its running tasks.
  private static void printWorkerTables(
      JobProgress progress, Optional<JobSpread> spread, Session session) {
    if (spread.isPresent()) {
      session.line("");
      WorkText.nodes(spread.get().nodes()).print(session.out());
    }
    List<RunningTask> running = running(progress, session);
    if (!running.isEmpty()) {
      session.line("");
      WorkText.running(running, node -> session.addMachineNames("node " + node.brief()))
          .print(session.out());
    }
  }

  private static void printAttempts(JobHistory history, JobInfo job, Session session) {
    session.line("");
    if (history.isEmpty()) {
      session.line("no attempts are recorded");
      return;
    }
    WorkText.attempts(history.attempts(), job.createdMillis()).print(session.out());
    int more = history.totalAttempts() - history.attempts().size();
    if (more > 0) {
      session.line("not kept: " + Printable.count(more, "later attempt"));
    }
  }

  private static void printDetails(JobProgress progress, Explanation explanation, Session session) {
    JobInfo job = progress.job();
    session.field("job", job.id().toString());
    session.field("program", job.spec().program().displayName());
    job.spec().owner().ifPresent(owner -> session.field("owner", owner.name()));
    session.field("priority", job.spec().options().priority().word());
    session.field("state", JobText.state(progress));
    session.field("created", session.time(job.createdMillis()));
    if (job.endedMillis() != 0) {
      session.field(
          "ended",
          session.time(job.endedMillis())
              + ", after "
              + Printable.duration(job.endedMillis() - job.createdMillis()));
      printUsage(job, session);
    }
    // Only the scheduler that ran a job knows its tasks. From any other, the total is 0.
    if (progress.piecesTotal() > 0) {
      session.field(
          "done",
          ByteUnits.format(progress.inputBytesDone())
              + " of "
              + ByteUnits.format(progress.inputBytesTotal())
              + ", "
              + JobText.taskCount(progress));
    }
    if (!job.state().ended()) {
      session.field("speed", JobText.speed(progress));
      session.field("time left", JobText.remainingRange(progress));
      progress.stall().ifPresent(stall -> session.field("stall", stall));
    }
    // The *spread* describes how the job is distributed over the nodes. It also says why the job is
    // waiting, and whether only some workers can run it (`restriction`).
    progress.spread().flatMap(JobSpread::waiting).ifPresent(why -> session.field("waiting", why));
    Optional<JobSpread> spreadWithWorkers =
        progress.spread().filter(spread -> !spread.nodes().isEmpty());
    spreadWithWorkers.ifPresent(spread -> session.field("workers", WorkText.summary(spread)));
    progress
        .spread()
        .flatMap(JobSpread::restriction)
        .ifPresent(only -> session.field("note", only));
    progress.notes().forEach(note -> session.field("note", note));
    // Volunteers are PCs outside the cluster that lend CPU time, so their results are checked.
    progress.volunteers().ifPresent(work -> session.field("checks", work.describe()));
    job.sandboxLevel().ifPresent(level -> session.field("sandbox", level.label()));
    if (!progress.notLimited().isEmpty()) {
      session.field("limits", JobText.notLimited(progress) + " not limited: see 'millrace doctor'");
    }
    ProvenanceViews.inputs(explanation, session::field);
    job.reusedFrom().ifPresent(origin -> session.field("reused", "from " + origin));
    String output = job.spec().outputBucket() + "/" + job.spec().outputKey();
    session.field("output", job.files().map(files -> files(output, files)).orElse(output));
    job.failure().ifPresent(failure -> session.field("failure", failure));
    job.keptBytes().ifPresent(bytes -> session.field("keeps", KeptOutputText.of(job.id(), bytes)));
    printWorkerTables(progress, spreadWithWorkers, session);
    job.failures().forEach(failure -> printFailure(session, failure));
  }

  private static String files(String prefix, JobFiles files) {
    return "%s/, %s of %s"
        .formatted(
            prefix, Printable.count(files.count(), "file"), ByteUnits.format(files.sizeBytes()));
  }

  private static void printFailure(Session session, TaskFailure failure) {
    session.line("");
    session.field(
        "task",
        "%s, attempt %s on node %s, %s from byte %s"
            .formatted(
                failure.task(),
                failure.attempt(),
                failure.node(),
                ByteUnits.format(failure.inputBytes()),
                failure.inputOffset()));
    session.field("cause", failure.message());
    failure.lastLines().forEach(line -> session.field("stderr", line));
  }
}
