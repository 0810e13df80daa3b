package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Cancels jobs, or discards the output that failed jobs keep for a retry.
public final class CancelCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.words(
        "ID…",
        1,
        Syntax.ANY,
        "The jobs to cancel. For a failed job, this discards the output that it keeps for a retry");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<JobId> ids = arguments.words().stream().map(JobText::parse).toList();
    List<JobProgress> stopped = new ArrayList<>();
    session.forEachItem(ids, id -> stopped.add(cancel(id, session)));
    if (session.json()) {
      session.printJson(stopped.stream(), JsonViews::job);
    } else {
      stopped.forEach(job -> session.line("job " + job.job().id() + " " + JobText.state(job)));
    }
  }

  private static JobProgress cancel(JobId id, Session session) {
    Optional<Long> keptBytes = session.jobs().progress(id).job().keptBytes();
    JobProgress cancelled = session.jobs().cancel(id);
    if (keptBytes.isPresent() && !session.json()) {
      session.printNotice(
          "job %s: discarded the %s of output that it kept for a retry"
              .formatted(id, ByteUnits.format(keptBytes.get())));
    }
    return cancelled;
  }
}
