package dev.millrace.rights.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.Resources;
import dev.millrace.model.task.RunningTask;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The jobs interface for a restricted token, which may only run queries that publish nothing, over
/// files that it may read. The token can follow the jobs that it submitted, but can't list any.
/// Thread-safe.
final class LimitedJobs implements Jobs {
  /// The bits of a job id that identify the submitting token. The remaining bits distinguish that
  /// token's jobs.
  private static final long MARK_MASK = (1L << 40) - 1;

  private final Jobs unchecked;
  private final UserJobs accountJobs;
  private final UserPermissions permissions;

  /// The jobs that this token has already been allowed to access. The check needn't be repeated,
  /// because the caller's permissions are fixed for the life of this object.
  private final Set<JobId> permittedJobs = ConcurrentHashMap.newKeySet();

  /// @param jobs a jobs interface without permission checks, which makes the token's account the
  ///   owner of new jobs
  LimitedJobs(Jobs jobs, UserPermissions permissions) {
    this.unchecked = jobs;
    this.accountJobs = new UserJobs(jobs, permissions);
    this.permissions = permissions;
  }

  /// Returns the id with a hash of the caller's token embedded in it. Callers can't choose ids, so
  /// any gateway can recognise a token's jobs without a stored record.
  static JobId withTokenMark(Id128 id, Caller caller) {
    long kept = id.low() & ~MARK_MASK;
    byte[] hash =
        Digests.sha256()
            .digest((caller.credential() + " " + id.high() + " " + kept).getBytes(UTF_8));
    return new JobId(new Id128(id.high(), kept | (ByteBuffer.wrap(hash).getLong() & MARK_MASK)));
  }

  @Override
  public JobProgress submit(JobRequest request) {
    if (!readsAnything()
        || !request.program().isQuery()
        || request.outputBucket().isPresent()
        || request.outputKey().isPresent()) {
      throw accessDenied();
    }
    JobProgress submitted = accountJobs.submit(request);
    permittedJobs.add(submitted.job().id());
    return submitted;
  }

  /// Checks that the job belongs to the token's account, that its id carries this token's mark, and
  /// that the token may still read all its inputs.
  private JobId requirePermitted(JobId id) {
    if (!permittedJobs.contains(id)) {
      var _ = accountJobs.progress(id);
      if (!withTokenMark(id.value(), permissions.caller()).equals(id)
          || !unchecked.explain(id, Integer.MAX_VALUE).inputs().stream()
              .allMatch(input -> mayRead(input.ref()))) {
        throw accessDenied();
      }
      permittedJobs.add(id);
    }
    return id;
  }

  /// Whether the token has read permission at all. This is checked separately because a query may
  /// have no input files, and the check of its inputs would then let an upload-only token through.
  private boolean readsAnything() {
    return permissions.caller().limit().orElseThrow().rights().contains(Right.READ);
  }

  private boolean mayRead(ObjectRef input) {
    return permissions.may(Right.READ, input.bucket(), input.key().value());
  }

  @Override
  public JobProgress progress(JobId id) {
    return accountJobs.progress(requirePermitted(id));
  }

  @Override
  public JobProgress await(JobId id, long revision, Duration atMost) {
    return accountJobs.await(requirePermitted(id), revision, atMost);
  }

  @Override
  public void output(JobId id, OutputStream sink) {
    AccessErrors.withRedactedErrors(() -> {
      unchecked.output(requirePermitted(id), sink);
      return id;
    });
  }

  @Override
  public JobProgress cancel(JobId id) {
    return accountJobs.cancel(requirePermitted(id));
  }

  @Override
  public List<RunningTask> running(JobId id, LogRequest logs) {
    throw accessDenied();
  }

  @Override
  public JobHistory pieces(JobId id, int from) {
    throw accessDenied();
  }

  @Override
  public Explanation explain(JobId id, int mostInputs) {
    throw accessDenied();
  }

  @Override
  public JobProgress again(JobId id) {
    throw accessDenied();
  }

  @Override
  public JobProgress retryFailed(JobId id) {
    throw accessDenied();
  }

  @Override
  public List<JobProgress> list() {
    throw accessDenied();
  }

  @Override
  public List<Resources> capacity() {
    throw accessDenied();
  }

  @Override
  public List<InstructionInfo> instructions() {
    throw accessDenied();
  }

  @Override
  public InstructionInfo instruction(String name) {
    throw accessDenied();
  }

  private static MillraceException accessDenied() {
    return new MillraceException(
        ErrorCode.ACCESS_DENIED,
        "jobs: a restricted key or token can only access and query files: use an unrestricted one");
  }
}
