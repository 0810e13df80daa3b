package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.QuotaOperations;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.client.operation.WorkflowOperations.RunId;
import dev.millrace.client.operation.WorkflowOperations.RunState;
import dev.millrace.client.operation.WorkflowReportOperations;
import dev.millrace.client.operation.WorkflowReportOperations.Finish;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Cancels jobs and workflow runs, or discards the output that failed jobs keep for a retry.
public final class CancelCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .flag(
            "Record the runs as interrupted, because their 'millrace workflow' was killed",
            "--interrupted")
        .words(
            "ID…",
            1,
            Syntax.ANY,
            "The jobs or workflow runs to cancel. For a failed job, this discards the output that it keeps for a retry");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<JobId> ids =
        arguments.words().stream()
            .filter(word -> !WorkflowRuns.isRunId(word))
            .map(JobText::parse)
            .toList();
    List<JobProgress> stopped = new ArrayList<>();
    session.forEachItem(ids, id -> stopped.add(cancel(id, session)));
    List<Run> runs = new ArrayList<>();
    session.forEachItem(
        arguments.words().stream().filter(WorkflowRuns::isRunId).toList(),
        id -> {
          if (arguments.flag("--interrupted")) {
            session.call(
                WorkflowReportOperations.FINISH,
                new Finish(id, RunState.INTERRUPTED, Optional.empty(), List.of()));
          }
          runs.add(session.call(WorkflowOperations.CANCEL, new RunId(id)));
        });
    if (!session.json()) {
      stopped.forEach(job -> session.line("job " + job.job().id() + " " + JobText.state(job)));
      runs.forEach(run -> session.line("run " + run.id() + " " + WorkflowRuns.state(run)));
    } else if (runs.isEmpty()) {
      session.printJson(stopped.stream(), JsonViews::job);
    } else {
      session.list(runs, new Table(), _ -> List.of());
    }
  }

  private static JobProgress cancel(JobId id, Session session) {
    Optional<Long> keptBytes = session.jobs().progress(id).job().keptBytes();
    if (keptBytes.isEmpty()) {
      return session.jobs().cancel(id);
    }
    session.call(QuotaOperations.DISCARD_OUTPUT, new QuotaOperations.OfJob(id));
    if (!session.json()) {
      session.printNotice(
          "job %s: discarded the %s of output that it kept for a retry"
              .formatted(id, ByteUnits.format(keptBytes.get())));
    }
    return session.jobs().progress(id);
  }
}
