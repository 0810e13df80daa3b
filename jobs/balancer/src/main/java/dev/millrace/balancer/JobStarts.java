package dev.millrace.balancer;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Ensures that only one thread at a time starts a given job, and tracks postponed jobs: those that
/// failed to start but may be recorded in the catalog. Thread-safe.
final class JobStarts {
  private final Set<JobId> inFlight = ConcurrentHashMap.newKeySet();
  private final Map<JobId, String> postponed = new ConcurrentHashMap<>();

  /// Runs the action that starts a job. If the failure may be temporary, the job is marked as
  /// postponed before the exception is rethrown.
  ///
  /// @throws MillraceException UNAVAILABLE if another thread is starting the job
  <T> T attempt(JobId id, Supplier<T> start) {
    if (!inFlight.add(id)) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "job " + id + ": it is being started: ask again in a moment");
    }
    try {
      return start.get();
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER) {
        postponed.put(id, String.valueOf(e.getMessage()));
      }
      throw e;
    } finally {
      inFlight.remove(id);
    }
  }

  /// Clears a job's postponed state because it is running, has ended or doesn't exist. Call this
  /// inside [#attempt].
  void clearPostponed(JobId id) {
    postponed.remove(id);
  }

  Set<JobId> postponed() {
    return Set.copyOf(postponed.keySet());
  }

  Optional<String> whyPostponed(JobId id) {
    return Optional.ofNullable(postponed.get(id));
  }

  boolean isEmpty() {
    return inFlight.isEmpty() && postponed.isEmpty();
  }
}
