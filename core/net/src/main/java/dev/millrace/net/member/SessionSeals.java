package dev.millrace.net.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import dev.millrace.wire.keys.TaskKeys;
import dev.millrace.wire.seal.SessionSeal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// The keys of this node's latest sessions with the masters. They open what a leader has sealed for
/// this node. They exist only in memory. Thread-safe.
public final class SessionSeals {
  /// A balancer uses sealed keys for some seconds, and a node that has no leader opens a session
  /// every 4 s. So the newest key alone would not do.
  static final int KEPT_PER_MASTER = 8;

  private record Held(NodeId master, SessionSeal seal) {}

  /// The last that was added or that opened something comes first. Replaced, and never changed.
  @GuardedBy("this")
  private List<Held> held = List.of();

  private final AtomicBoolean failed = new AtomicBoolean();

  /// Whether the keys of any task could not be decrypted since the last call.
  boolean takeFailure() {
    return failed.getAndSet(false);
  }

  /// Adds the key of a new session.
  public synchronized void add(NodeId master, SessionSeal seal) {
    putFirst(new Held(master, seal));
  }

  private synchronized void putFirst(Held first) {
    List<Held> next = new ArrayList<>(held);
    next.remove(first);
    next.addFirst(first);
    next.removeAll(
        next.stream()
            .filter(one -> one.master().equals(first.master()))
            .skip(KEPT_PER_MASTER)
            .toList());
    held = List.copyOf(next);
  }

  private synchronized List<Held> held() {
    return held;
  }

  /// Opens the keys of a task.
  ///
  /// @throws MillraceException UNAVAILABLE when they are not sealed for this job and this process
  public TaskKeys open(JobId job, Bytes sealed) {
    List<Held> candidates = held();
    for (Held candidate : candidates) {
      Optional<byte[]> plain = candidate.seal().open(job, sealed);
      if (plain.isPresent()) {
        if (!candidate.equals(candidates.getFirst())) {
          putFirst(candidate);
        }
        return TaskKeys.CODEC.read(plain.get());
      }
    }
    failed.set(true);
    throw new MillraceException(
        ErrorCode.UNAVAILABLE,
        "job %s: its keys are not encrypted for a session of this worker: order the task again"
            .formatted(job));
  }
}
