package dev.millrace.content.keys;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Briefly caches the catalog rows of unfinished jobs. A row can list a hundred thousand inputs,
/// and a worker may make a request for each of them. Thread-safe.
final class OpenJobs {
  /// How long a row is cached, and therefore how long a job may still count as open after it ends.
  static final Duration CACHE_DURATION = Duration.ofSeconds(5);

  private record Row(Job job, long readNanos) {}

  private final Catalog catalog;
  private final Clock clock;
  private final Map<JobId, Row> rows = new ConcurrentHashMap<>();

  OpenJobs(Catalog catalog, Clock clock) {
    this.catalog = catalog;
    this.clock = clock;
  }

  /// Returns a job that hasn't ended.
  ///
  /// @throws MillraceException NO_SUCH_JOB if the job doesn't exist, or CANCELLED if it has ended
  Job require(JobId id) {
    return require(id, false);
  }

  /// Like `require`, but also accepts a job that has just been stopped, because its commands store
  /// their logs only after they have handled SIGTERM.
  Job requireForLog(JobId id) {
    return require(id, true);
  }

  private Job require(JobId id, boolean forLog) {
    Row known = rows.get(id);
    if (known != null && !isOld(known)) {
      return known.job();
    }
    Job job = catalog.query(new CatalogQuery.GetJob(id));
    if (job.state().ended()) {
      if (forLog && job.mayHaveStoppingRuns(clock.currentMillis())) {
        return job;
      }
      throw new MillraceException(
          ErrorCode.CANCELLED,
          "job "
              + id
              + ": it has already ended, so its tasks can no longer get encryption keys: run it again");
    }
    rows.put(id, new Row(job, clock.nanoTime()));
    return job;
  }

  void dropOld() {
    rows.values().removeIf(this::isOld);
  }

  private boolean isOld(Row row) {
    return clock.nanoTime() - row.readNanos() >= CACHE_DURATION.toNanos();
  }
}
