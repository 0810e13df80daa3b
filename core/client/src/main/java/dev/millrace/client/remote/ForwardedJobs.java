package dev.millrace.client.remote;

import dev.millrace.base.IdSource;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.PrimaryJobs;
import dev.millrace.client.api.JobJson;
import dev.millrace.http.client.Call;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.BiConsumer;

/// The `Jobs` implementation with which a gateway forwards calls to the primary balancer (the
/// active job scheduler). Every call except `retryFailed` is retried if its response is lost. To
/// make that safe, this class chooses the id of a new job itself and sends it with PUT. A repeated
/// request then finds the existing job instead of creating another.
final class ForwardedJobs extends RemoteJobs implements PrimaryJobs {
  private final NodeDispatcher primary;
  private final RemoteJobs longPollingJobs;
  private final IdSource ids;
  private final BiConsumer<JobId, OutputStream> results;

  /// @param withLongTimeout the same primary, for callers who wait for a job
  /// @param results writes a job's result to a stream, which the primary can't do
  ForwardedJobs(
      NodeDispatcher primary,
      NodeDispatcher withLongTimeout,
      IdSource ids,
      BiConsumer<JobId, OutputStream> results) {
    super(primary);
    this.primary = primary;
    this.longPollingJobs = new RemoteJobs(withLongTimeout);
    this.ids = ids;
    this.results = results;
  }

  @Override
  public JobProgress submit(JobRequest request) {
    return submit(newId(), request);
  }

  @Override
  public JobProgress submit(JobId id, JobRequest request) {
    return JobJson.progress(primary.idempotent(Call.of("PUT", job(id)), JobJson.of(request)));
  }

  @Override
  public JobProgress again(JobId id) {
    return again(id, newId());
  }

  @Override
  public JobProgress again(JobId earlier, JobId id) {
    return idempotent(Call.of("PUT", job(earlier).segment("again").with("as", id.toString())));
  }

  @Override
  public JobProgress await(JobId id, long revision, Duration atMost) {
    return longPollingJobs.await(id, revision, atMost);
  }

  @Override
  public void output(JobId id, OutputStream sink) {
    results.accept(id, sink);
  }

  private JobId newId() {
    return new JobId(ids.timeOrdered());
  }
}
