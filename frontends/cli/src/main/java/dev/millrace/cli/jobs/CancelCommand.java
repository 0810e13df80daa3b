package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import java.util.ArrayList;
import java.util.List;

/// Cancels jobs.
public final class CancelCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.words("ID…", 1, Syntax.ANY, "The jobs to cancel");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<JobId> ids = arguments.words().stream().map(JobText::parse).toList();
    List<JobProgress> stopped = new ArrayList<>();
    session.forEachItem(ids, id -> stopped.add(session.jobs().cancel(id)));
    if (session.json()) {
      session.printJson(stopped.stream(), JsonViews::job);
    } else {
      stopped.forEach(job -> session.line("job " + job.job().id() + " " + JobText.state(job)));
    }
  }
}
