package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Table;
import dev.millrace.client.Jobs;
import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.catalog.Page;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists jobs.
public final class JobsCommand implements Command {
  /// How many of the newest jobs the table shows without `--all`.
  private static final int DEFAULT_JOB_COUNT = 1000;

  @Override
  public void define(Syntax syntax) {
    syntax
        .flag("List all jobs (default: unfinished jobs and the newest 1,000)", "--all")
        .value("RUN", "List the steps of a workflow run, which is otherwise a single row", "--run");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    Optional<String> run =
        arguments.matching("--run", "[\\w.-]{1,64}", "copy the name of a run from 'millrace jobs'");
    if (run.isPresent()) {
      WorkflowRuns.printSteps(run.get(), session);
      return;
    }
    Jobs source = session.jobs();
    if (session.json() || arguments.flag("--all")) {
      print(source.stream(JobFilter.ALL), session);
      return;
    }
    Page<JobProgress> newest = source.list(JobFilter.ALL, Optional.empty(), DEFAULT_JOB_COUNT);
    if (newest.last()) {
      printGrouped(newest.entries().stream(), session);
      return;
    }
    // There are more jobs than fit on the page. Add the older ones that are still unfinished.
    JobId oldest = newest.entries().getLast().job().id();
    printGrouped(
        Stream.concat(
            newest.entries().stream(),
            source.stream(JobFilter.UNFINISHED)
                .filter(job -> job.job().id().compareTo(oldest) < 0)),
        session);
    session.printNotice(
        "older finished jobs are not shown: use 'millrace jobs --all' to list them");
  }

  private static void print(Stream<JobProgress> jobs, Session session) {
    session.list(jobs, JsonViews::job, table().inBatches(), job -> row(job, session));
  }

  private static void printGrouped(Stream<JobProgress> jobs, Session session) {
    Table table = table();
    Optional<String> newestRun = Optional.empty();
    List<JobProgress> all = jobs.toList();
    Map<String, Run> records =
        all.stream().anyMatch(job -> WorkflowRuns.runOf(job).isPresent())
            ? WorkflowRuns.records(session)
            : Map.of();
    for (List<JobProgress> group : WorkflowRuns.group(all)) {
      Optional<String> run = WorkflowRuns.runOf(group.getFirst());
      newestRun = newestRun.isPresent() ? newestRun : run;
      table.row(
          (run.isPresent()
                  ? WorkflowRuns.row(run.get(), group, records, session)
                  : row(group.getFirst(), session))
              .toArray());
    }
    table.print(session.out());
    newestRun.ifPresent(
        run -> session.hint("to list the steps of a run, use 'millrace jobs --run " + run + "'"));
  }

  private static Table table() {
    return new Table("JOB", "STATE", ">DONE", ">SPEED", ">LEFT", "CREATED", "PROGRAM");
  }

  private static List<?> row(JobProgress job, Session session) {
    return List.of(
        job.job().id(),
        JobText.state(job),
        JobText.percentDone(job),
        JobText.speed(job),
        JobText.remaining(job),
        session.time(job.job().createdMillis()),
        job.job().spec().program().displayName());
  }
}
