package dev.millrace.net.duty;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the state of each duty (recurring background task) on one node. Thread-safe.
///
/// A duty can have several subjects, such as rules or disks, and counts as successful only if the
/// last run for each subject succeeded. A duty's state is discarded when the duty stops, unless it
/// is saved in a file.
final class DutyStates {
  private static final Logger LOG = LoggerFactory.getLogger(Duties.class);

  private static final class Entry {
    /// The subjects whose last run failed.
    final Set<String> failedSubjects = new HashSet<>();

    /// The subjects for which a run is in progress.
    final Set<String> busySubjects = new HashSet<>();

    DutyState state;

    /// How many times the duty has been started and not yet stopped.
    int startCount;

    Entry(DutyState state) {
      this.state = state;
    }

    void markSucceededIfNoFailures(long nowMillis) {
      if (failedSubjects.isEmpty()) {
        state = state.succeeded(nowMillis);
      }
    }
  }

  private final Clock clock;
  private final ActiveRuns runs;
  private final Optional<Path> file;
  private final Object saving = new Object();

  @GuardedBy("this")
  private final Map<Duty, Entry> entries = new EnumMap<>(Duty.class);

  /// @param file where a standalone node saves the states of the duties that it always runs, so
  ///   that they survive a restart. If it is empty, nothing is saved
  DutyStates(Clock clock, Optional<Path> file) {
    this.clock = clock;
    this.runs = new ActiveRuns(clock);
    this.file = file;
    List<DutyState> saved = file.map(DutyStates::load).orElse(List.of());
    for (Duty duty : Duty.values()) {
      var entry = new Entry(DutyState.pending(duty));
      for (DutyState state : saved) {
        if (isSavedInFile(duty) && state.name().equals(entry.state.name())) {
          entry.state = state;
        }
      }
      entries.put(duty, entry);
    }
  }

  private static List<DutyState> load(Path file) {
    try {
      return Files.exists(file) ? DutyState.read(Files.readString(file)) : List.of();
    } catch (IOException | MillraceException e) {
      LOG.warn("event=duties-not-loaded file={} reason=\"{}\"", file, e.toString());
      return List.of();
    }
  }

  private boolean isSavedInFile(Duty duty) {
    return file.isPresent() && duty.scope().runsOnStandaloneNode();
  }

  @GuardedBy("this")
  private Entry entry(Duty duty) {
    return entries.computeIfAbsent(duty, _ -> new Entry(DutyState.pending(duty)));
  }

  synchronized void started(Duty duty) {
    entry(duty).startCount++;
  }

  synchronized void stopped(Duty duty) {
    Entry entry = entry(duty);
    if (--entry.startCount == 0) {
      entry.failedSubjects.clear();
      entry.state = isSavedInFile(duty) ? entry.state : DutyState.pending(duty);
    }
  }

  /// Marks a subject as running. Returns false if it already is.
  synchronized boolean claim(Duty duty, String subject) {
    return entry(duty).busySubjects.add(subject);
  }

  synchronized void release(Duty duty, String subject) {
    entry(duty).busySubjects.remove(subject);
  }

  /// Records a duty's current subjects. Forgets the failures of subjects that no longer exist, and
  /// any failure to list the subjects.
  void recordSubjects(Duty duty, Set<String> subjects) {
    change(
        duty,
        entry -> {
          // A failure to list the subjects is recorded under the subject "", so `retainAll` drops
          // it too. If a failure was dropped, the duty may now count as successful. A duty without
          // subjects has no runs that could report success, so this call reports it instead.
          if (entry.failedSubjects.retainAll(subjects) || subjects.isEmpty()) {
            entry.markSucceededIfNoFailures(clock.currentMillis());
          }
        });
  }

  void succeeded(Duty duty, String subject) {
    change(
        duty,
        entry -> {
          entry.failedSubjects.remove(subject);
          entry.markSucceededIfNoFailures(clock.currentMillis());
        });
  }

  /// Records that a run was skipped because the store is paused, as it is after a restore.
  void paused(Duty duty) {
    change(
        duty,
        entry -> {
          entry.failedSubjects.clear();
          entry.state = entry.state.paused();
        });
  }

  /// Records a failure. Only the 1st, 2nd, 4th, 8th and so on are logged, so that a duty with a
  /// short period doesn't flood the log. Log filters match the event name and its first two fields.
  void failed(Duty duty, String subject, Throwable cause) {
    DutyState updated =
        change(
            duty,
            entry -> {
              entry.failedSubjects.add(subject);
              entry.state = entry.state.failed(subject, cause, clock.currentMillis());
            });
    // The last argument logs a stack trace, except for an outage: a temporary error, or a resource
    // that is used up.
    if (Long.bitCount(updated.failures()) == 1) {
      LOG.warn(
          "event=upkeep-failed task={} reason=\"{}\" failures={}",
          updated.name(),
          updated.lastError(),
          updated.failures(),
          DutyState.isOutage(cause) ? null : cause);
    }
  }

  /// Updates a duty's state. The log and the file are written outside the lock, so that a slow disk
  /// doesn't block other duties. The file is written only when `keepsFailing()` changes, which says
  /// whether the failures have lasted long enough to count as a problem.
  private DutyState change(Duty duty, Consumer<Entry> change) {
    DutyState before;
    DutyState updated;
    synchronized (this) {
      before = entry(duty).state;
      change.accept(entry(duty));
      updated = entry(duty).state;
    }
    if (before.failures() > 0 && updated.failures() == 0) {
      LOG.info("event=duty-recovered duty={} failures={}", updated.name(), before.failures());
    }
    if (updated.keepsFailing() && !before.keepsFailing()) {
      LOG.error(
          "event=duty-keeps-failing duty={} reason=\"{}\"", updated.name(), updated.lastError());
    }
    if (updated.keepsFailing() != before.keepsFailing()) {
      save();
    }
    return updated;
  }

  synchronized DutyState of(Duty duty) {
    return entry(duty).state;
  }

  ActiveRuns runs() {
    return runs;
  }

  List<DutyState> all() {
    return all(runs.overdue());
  }

  /// Returns the states of the duties that are started, or whose state is saved in the file.
  ///
  /// @param overdue the duties that have stopped making progress, each with its stalled subject
  private synchronized List<DutyState> all(Map<Duty, String> overdue) {
    List<DutyState> states = new ArrayList<>();
    for (Duty duty : Duty.values()) {
      if (entry(duty).startCount > 0 || isSavedInFile(duty)) {
        DutyState state = entry(duty).state;
        String subject = overdue.get(duty);
        states.add(subject == null ? state : state.overdue(subject, duty.progressTimeout()));
      }
    }
    return states;
  }

  /// Writes the state file, if there is one. The file isn't synced, because it is no more important
  /// than the log.
  void save() {
    if (file.isPresent()) {
      synchronized (saving) {
        try {
          Path fresh =
              Files.writeString(Path.of(file.get() + ".new"), DutyState.write(all(Map.of())));
          Files.move(fresh, file.get(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
          LOG.warn("event=duties-not-saved file={} reason=\"{}\"", file.get(), e.toString());
        }
      }
    }
  }
}
