package dev.millrace.console.jobs;

import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.operation.QuotaOperations;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobState;
import dev.millrace.model.Overwrite;
import java.util.List;
import java.util.Optional;

/// The actions that cancel, retry and rerun a job.
public final class JobActions {
  private JobActions() {}

  public static void addTo(Routes routes) {
    routes.get("/jobs/{id}/cancel", JobActions::askToCancel);
    routes.post("/jobs/{id}/cancel", JobActions::cancel);
    routes.post("/jobs/{id}/again", JobActions::again);
    routes.post("/jobs/{id}/retry", JobActions::retry);
  }

  private static void retry(ConsoleRequest request) {
    Explanation earlierJob = request.jobs().explain(JobPages.id(request), Integer.MAX_VALUE);
    var preview = new ResultPreview(request);
    if (!respondIfUnconfirmed(request, preview, earlierJob, "Retry job")) {
      JobId id = earlierJob.job().id();
      Jobs jobs = request.jobs();
      // The job keeps the files that are saved after the preview.
      JobProgress retried =
          preview
              .cutoff()
              .map(it -> jobs.retryFailed(id, it))
              .orElseGet(() -> jobs.retryFailed(id));
      request.done("Retrying the failed tasks.", new JobSummary(retried, Optional.empty()).url());
    }
  }

  /// Asks for confirmation if necessary, because the result's folder may have been shared or locked
  /// since the job first ran, or may hold files that the job has yet to replace. Returns true if it
  /// has responded with a dialog.
  private static boolean respondIfUnconfirmed(
      ConsoleRequest request, ResultPreview preview, Explanation earlierJob, String button) {
    JobInfo job = earlierJob.job();
    JobSpec spec = job.spec();
    if (spec.outputBucket().system()) {
      return false;
    }
    var result = new Location(spec.outputBucket(), spec.outputKey().value());
    Location output =
        JobOutput.producesFolder(request, spec.program()) ? result.asFolder() : result;
    List<Location> inputs =
        earlierJob.inputs().stream().map(Explanation.Input::ref).map(Location::of).toList();
    preview.add(ResultPreview.Destination.of(output, inputs, spec.program()));
    if (mayReplaceAnyFile(job) && job.state() != JobState.SUCCEEDED) {
      new ExistingResults(request, spec.program(), output, Optional.of(job.id()))
          .addTo(preview, earlierJob.inputs().stream().map(Explanation.Input::label));
    }
    return preview.respondIfUnconfirmed(button);
  }

  /// Whether a job was started without a list of the files that it may replace, as the command line
  /// and the API do by default.
  private static boolean mayReplaceAnyFile(JobInfo job) {
    return job.spec().options().overwrite().filter(Overwrite::enforced).isEmpty();
  }

  /// Returns the policy for running a job again. A job that could replace any file passes on only
  /// its own results if it succeeded, and otherwise the files that the preview lists.
  private static Overwrite rerunPolicy(JobInfo job, ResultPreview preview) {
    if (!mayReplaceAnyFile(job)) {
      return Overwrite.forRerun(job);
    }
    // With a cutoff of 0, every other file counts as changed.
    return job.state() == JobState.SUCCEEDED
        ? new Overwrite(Overwrite.Mode.UNCHANGED, Optional.of(0L), Optional.of(job.id()))
        : preview.keepChangedFiles(Optional.of(job.id()));
  }

  private static void askToCancel(ConsoleRequest request) {
    var job = new JobSummary(request.jobs().progress(JobPages.id(request)), Optional.empty());
    if (job.job().keptBytes().isPresent()) {
      request.confirm(
          "Discard the kept output?",
          "This frees %s. To get the result, you will have to run the whole job again. Stored files won’t change."
              .formatted(request.formats().size(job.job().keptBytes().get())),
          "Discard output");
      return;
    }
    request.confirm(
        "Stop this job?",
        "No result will be stored, and the work so far will be lost. Your input files won’t change.",
        "Stop job");
  }

  private static void cancel(ConsoleRequest request) {
    JobId id = JobPages.id(request);
    var before = new JobSummary(request.jobs().progress(id), Optional.empty());
    if (before.job().keptBytes().isPresent()) {
      request.call(QuotaOperations.DISCARD_OUTPUT, new QuotaOperations.OfJob(id));
      request.done("Discarded the kept output.", before.url());
      return;
    }
    var job = new JobSummary(request.jobs().cancel(id), Optional.empty());
    JobState state = job.job().state();
    boolean tooLate = state == JobState.SUCCEEDED || state == JobState.FAILED;
    request.done(tooLate ? "The job had already ended." : "Cancelled the job.", job.url());
  }

  /// Reruns a job. Unlike [Jobs#again], this stores the result under the same name as before. The
  /// new result replaces the earlier one, but replaces other files only if the user has been shown
  /// them.
  private static void again(ConsoleRequest request) {
    Jobs jobs = request.jobs();
    Explanation earlierJob = jobs.explain(JobPages.id(request), Integer.MAX_VALUE);
    var preview = new ResultPreview(request);
    Overwrite rerunPolicy = rerunPolicy(earlierJob.job(), preview);
    if (respondIfUnconfirmed(request, preview, earlierJob, "Run again")) {
      return;
    }
    JobSpec spec = earlierJob.job().spec();
    // A result in the `RESULTS` bucket had no name chosen by the user, so the new job asks for no
    // output location either.
    Optional<JobSpec> specIfOutputNamed =
        Optional.of(spec).filter(it -> !it.outputBucket().equals(BucketName.RESULTS));
    String page =
        JobOutput.submit(
            request,
            new JobRequest(
                spec.program(),
                earlierJob.inputs().stream().map(Explanation.Input::ref).toList(),
                earlierJob.inputs().stream().map(Explanation.Input::label).toList(),
                specIfOutputNamed.map(JobSpec::outputBucket),
                specIfOutputNamed.map(JobSpec::outputKey),
                spec.options().with(rerunPolicy),
                JobRequest.Reuse.FRESH,
                List.of()));
    request.done("Started the job again.", page);
  }
}
