package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Table;
import dev.millrace.client.Jobs;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.catalog.Page;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists jobs.
public final class JobsCommand implements Command {
  /// The newest jobs that the table shows without `--all`.
  private static final int NEWEST = 1000;

  @Override
  public void define(Syntax syntax) {
    syntax.flag("List all jobs (default: unfinished jobs and the newest 1,000)", "--all");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    Jobs source = session.jobs();
    if (session.json() || arguments.flag("--all")) {
      print(source.stream(JobFilter.ALL), session);
      return;
    }
    Page<JobProgress> newest = source.list(JobFilter.ALL, Optional.empty(), NEWEST);
    if (newest.last()) {
      print(newest.entries().stream(), session);
      return;
    }
    JobId oldest = newest.entries().getLast().job().id();
    print(
        Stream.concat(
            newest.entries().stream(),
            source.stream(JobFilter.UNFINISHED)
                .filter(job -> job.job().id().compareTo(oldest) < 0)),
        session);
    session.remark("older finished jobs are not shown: use 'millrace jobs --all' to list them");
  }

  private static void print(Stream<JobProgress> jobs, Session session) {
    session.list(
        jobs,
        JsonViews::job,
        new Table("JOB", "STATE", ">DONE", ">SPEED", ">LEFT", "CREATED", "PROGRAM").inBatches(),
        job ->
            List.of(
                job.job().id(),
                JobText.state(job),
                JobText.done(job),
                JobText.speed(job),
                JobText.remaining(job),
                session.time(job.job().createdMillis()),
                job.job().spec().program().displayName()));
  }
}
