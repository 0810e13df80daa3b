package dev.millrace.balancer.schedule;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.model.VolunteerId;
import dev.millrace.model.task.VolunteerReputation;
import dev.millrace.model.task.VolunteerVerdict;
import dev.millrace.net.VolunteerLedger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the balancer's view of volunteer PCs' reputations ([VolunteerTrust]) in sync with the
/// catalog while jobs with volunteers are running. It saves new verdicts on their results, and
/// reloads the reputations. A *verdict* records whether a volunteer's result agreed with a second
/// computation, was wrong, or was accepted unchecked. Thread-safe.
public final class ReputationSync {
  private static final Logger LOG = LoggerFactory.getLogger(ReputationSync.class);
  private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Runs an action under the lock that guards the `VolunteerTrust`.
  interface Guard {
    <T> T locked(Function<VolunteerTrust, T> step);
  }

  private final Guard guard;
  private final Clock clock;

  private volatile VolunteerLedger ledger = VolunteerLedger.NONE;
  private volatile long lastRefreshNanos;

  ReputationSync(Guard guard, Clock clock) {
    this.guard = guard;
    this.clock = clock;
    this.lastRefreshNanos = clock.nanoTime() - REFRESH_INTERVAL_NANOS;
  }

  public void setLedger(VolunteerLedger other) {
    ledger = other;
  }

  public VolunteerLedger ledger() {
    return ledger;
  }

  /// Calls [#refresh] if at least a second has passed since the last one.
  void refreshIfDue() {
    if (clock.nanoTime() - lastRefreshNanos >= REFRESH_INTERVAL_NANOS) {
      refresh();
    }
  }

  /// Saves the verdicts and reloads the reputations, ignoring catalog errors.
  void refresh() {
    try {
      saveAndReload();
    } catch (MillraceException e) {
      LOG.debug("event=reputations-kept reason=\"{}\"", e.getMessage());
    }
  }

  /// Saves all verdicts, or throws. Call this before recording the results that the verdicts are
  /// based on, so that the next balancer knows about every volunteer that was wrong.
  void saveVerdicts() {
    if (!guard.locked(VolunteerTrust::unsavedVerdicts).isEmpty()) {
      saveAndReload();
    }
  }

  private synchronized void saveAndReload() {
    lastRefreshNanos = clock.nanoTime();
    List<VolunteerVerdict> verdicts = guard.locked(VolunteerTrust::unsavedVerdicts);
    // This one call both saves the verdicts and returns the updated reputations. It blocks, so it
    // runs outside the guard's lock. Verdicts that arrive in the meantime stay unsaved.
    Map<VolunteerId, VolunteerReputation> stored = ledger.record(verdicts);
    guard.locked(trust -> {
      trust.markSaved(verdicts.size(), stored);
      return true;
    });
  }
}
