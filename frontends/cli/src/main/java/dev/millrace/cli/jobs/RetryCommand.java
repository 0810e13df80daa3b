package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSpec;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Overwrite;
import java.util.List;
import java.util.Optional;

/// Reruns a job as a new job over the same input versions, or reruns only its failed tasks.
public final class RetryCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .flag("Rerun only the failed tasks, keeping the same job ID", "--failed")
        .words("ID", 1, 1, "The job to run again");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    JobId id = JobText.parse(arguments.word(0));
    Jobs jobs = session.jobs();
    JobProgress started = arguments.flag("--failed") ? jobs.retryFailed(id) : resubmit(jobs, id);
    RunNotices.printNewNotes(started, List.of(), session);
    JobId begun = started.job().id();
    try (Terminal.Registration _ = JobWatch.cancelOnInterrupt(begun, session);
        JobWatch _ = new JobWatch(begun, session.progress("run", false), session)) {
      RunOutput.Published.await(jobs, begun);
    }
    JobProgress ended = jobs.progress(begun);
    RunNotices.printNewNotes(ended, started.notes(), session);
    if (session.json()) {
      session.printJson(JsonViews.job(ended));
    } else {
      session.line("job " + ended.job().id() + " " + JobText.state(ended));
      JobSpec spec = ended.job().spec();
      if (spec.outputBucket().equals(BucketName.RESULTS)) {
        session.printNotice(
            "get the result with 'millrace get %s/%s -o FILE'"
                .formatted(BucketName.RESULTS, spec.outputKey()));
      }
    }
  }

  private static JobProgress resubmit(Jobs jobs, JobId id) {
    Explanation from = jobs.explain(id, Integer.MAX_VALUE);
    JobSpec spec = from.job().spec();
    // A job that was given no output wrote to the system bucket for results. Its rerun gets a new
    // key there, whereas an output that the user named is written again.
    boolean hasNamedOutput = !spec.outputBucket().equals(BucketName.RESULTS);
    // If the job was not allowed to replace certain files (`protectsFiles`), its rerun may replace
    // the job's own outputs and what the job could have replaced, but nothing saved since.
    return jobs.submit(
        new JobRequest(
            spec.program(),
            from.inputs().stream().map(Explanation.Input::ref).toList(),
            from.inputs().stream().map(Explanation.Input::label).toList(),
            hasNamedOutput ? Optional.of(spec.outputBucket()) : Optional.<BucketName>empty(),
            hasNamedOutput ? Optional.of(spec.outputKey()) : Optional.<ObjectKey>empty(),
            spec.options().protectsFiles()
                ? spec.options().with(Overwrite.forRerun(from.job()))
                : spec.options(),
            JobRequest.Reuse.FRESH,
            List.of()));
  }
}
