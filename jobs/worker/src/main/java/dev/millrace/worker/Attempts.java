package dev.millrace.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.model.JobId;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.HeldAttempt;
import dev.millrace.model.task.TaskOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// Tracks a worker's *attempts* (executions of tasks): those in progress, and finished ones whose
/// results it still keeps. A result is kept until the balancer (job scheduler) releases it, so that
/// a new balancer can adopt it after a takeover. It is dropped sooner if it is discarded, its job
/// ends, or [#MAX_KEPT_BYTES] is exceeded. Thread-safe.
final class Attempts {
  /// The memory limit for kept results. Beyond it the oldest are dropped, which only means that a
  /// new balancer would rerun their tasks.
  static final long MAX_KEPT_BYTES = 16 * ByteUnits.MIB;

  @GuardedBy("this")
  private final Map<AttemptId, LocalAttempt> inFlight = new HashMap<>();

  /// Attempts in progress whose results are no longer wanted.
  @GuardedBy("this")
  private final Set<AttemptId> unwanted = new HashSet<>();

  @GuardedBy("this")
  private final SequencedMap<AttemptId, HeldAttempt> kept = new LinkedHashMap<>();

  @GuardedBy("this")
  private long keptBytes;

  /// Registers an attempt. Returns false if it is already in progress.
  synchronized boolean begin(LocalAttempt attempt) {
    return inFlight.putIfAbsent(attempt.order().attempt(), attempt) == null;
  }

  /// Ends an attempt without a result.
  synchronized void fail(AttemptId id) {
    inFlight.remove(id);
    unwanted.remove(id);
  }

  /// Ends an attempt and keeps its result.
  ///
  /// @return false when the result is not wanted, and therefore not kept
  synchronized boolean finish(TaskOrder order, TaskResult result) {
    inFlight.remove(order.attempt());
    if (unwanted.remove(order.attempt())) {
      return false;
    }
    release(order.attempt());
    kept.put(order.attempt(), HeldAttempt.of(order, Optional.of(result)));
    keptBytes += result.weightBytes();
    while (keptBytes > MAX_KEPT_BYTES) {
      release(kept.firstEntry().getKey());
    }
    return true;
  }

  /// Forgets a kept result, and returns it.
  synchronized Optional<HeldAttempt> release(AttemptId id) {
    HeldAttempt held = kept.remove(id);
    if (held != null) {
      keptBytes -= held.result().orElseThrow().weightBytes();
    }
    return Optional.ofNullable(held);
  }

  /// Releases an attempt's result. If the attempt is still running, it is cancelled and will have
  /// no result.
  synchronized Optional<HeldAttempt> abandon(AttemptId id) {
    if (inFlight.containsKey(id)) {
      unwanted.add(id);
      cancel(id);
    }
    return release(id);
  }

  synchronized void abandon(JobId job) {
    for (LocalAttempt attempt : inFlight.values()) {
      if (attempt.order().job().job().equals(job)) {
        abandon(attempt.order().attempt());
      }
    }
    for (HeldAttempt held : List.copyOf(kept.values())) {
      if (held.job().equals(job)) {
        release(held.attempt());
      }
    }
  }

  synchronized void cancel(AttemptId id) {
    LocalAttempt attempt = inFlight.get(id);
    if (attempt != null) {
      attempt.cancel();
    }
  }

  synchronized List<LocalAttempt> inFlight() {
    return List.copyOf(inFlight.values());
  }

  /// Returns the finished attempts whose results are kept, and the running attempts that haven't
  /// been cancelled.
  synchronized List<HeldAttempt> held() {
    List<HeldAttempt> held = new ArrayList<>(kept.values());
    for (LocalAttempt attempt : inFlight.values()) {
      if (!attempt.cancelled()) {
        held.add(HeldAttempt.of(attempt.order(), Optional.empty()));
      }
    }
    return held;
  }
}
