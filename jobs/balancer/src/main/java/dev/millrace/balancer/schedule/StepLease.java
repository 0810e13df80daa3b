package dev.millrace.balancer.schedule;

import dev.millrace.model.Job;
import dev.millrace.model.Step;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Detects that no client is waiting any more for a workflow step (a job that runs one command for
/// a workflow engine), for example because the client's PC has crashed. Each wait for the job
/// renews the lease, and the step is stopped when it expires. A lease exists only in memory, so a
/// new balancer restarts it. Not thread-safe.
final class StepLease {
  /// Caps the wait to avoid overflow, because a caller in the server's own process may ask to wait
  /// almost forever.
  private static final Duration MAX_WAIT = Duration.ofDays(365);

  private final int seconds;
  private long expiryNanos;

  StepLease(Job job, long nowNanos) {
    this.seconds = job.spec().program().settings().step().map(Step::leaseSeconds).orElse(0);
    this.expiryNanos = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
  }

  /// Extends the lease for a client that starts to wait for the job.
  void renew(long nowNanos, Duration wait) {
    long waitNanos = (wait.compareTo(MAX_WAIT) < 0 ? wait : MAX_WAIT).toNanos();
    long expiry = nowNanos + waitNanos + TimeUnit.SECONDS.toNanos(seconds);
    if (expiry - expiryNanos > 0) {
      expiryNanos = expiry;
    }
  }

  /// Whether the lease has run out. A job without a lease never expires.
  boolean expired(long nowNanos) {
    return seconds > 0 && nowNanos - expiryNanos > 0;
  }

  String failure(Job job) {
    return "job %s: the step was stopped because its client hasn't been in contact for %s seconds: resume its workflow"
        .formatted(job.id(), seconds);
  }
}
