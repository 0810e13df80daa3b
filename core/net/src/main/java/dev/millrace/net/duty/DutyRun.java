package dev.millrace.net.duty;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One run of a duty (a recurring background task). The duty's code, called its step, uses the
/// static methods to report on the run that the current thread is executing. A step that returns
/// normally has succeeded, unless it reports otherwise here. Outside a run, the static methods do
/// nothing.
public final class DutyRun {
  private static final ScopedValue<DutyRun> CURRENT = ScopedValue.newInstance();

  private @Nullable Throwable failure;
  private boolean skipped;

  private @Nullable Wakeup wakeup;
  private boolean awaitsCatalog;
  private volatile boolean progressed;

  DutyRun() {}

  /// Marks the run as failed, for a step that catches an exception and continues with other work.
  public static void failed(Throwable cause) {
    if (CURRENT.isBound() && CURRENT.get().failure == null) {
      CURRENT.get().failure = cause;
    }
  }

  /// Whether [#failed] was called in this run.
  public static boolean hasFailed() {
    return CURRENT.isBound() && CURRENT.get().failure != null;
  }

  /// Reports that the step didn't attempt its work, for example during a backoff. Earlier failures
  /// then still count.
  public static void skipped() {
    if (CURRENT.isBound()) {
      CURRENT.get().skipped = true;
    }
  }

  /// Reports that the task has nothing to do until `event` is signalled. Unless this run fails, the
  /// task then polls only rarely. Signals never make it run more often than once per period.
  public static void idleUntil(Wakeup event) {
    if (CURRENT.isBound()) {
      CURRENT.get().wakeup = event;
    }
  }

  /// Like [#idleUntil], for a task whose work always begins with a change in the catalog.
  public static void idleUntilCatalogChanges() {
    if (CURRENT.isBound()) {
      CURRENT.get().awaitsCatalog = true;
    }
  }

  /// Reports that a long run is making progress, so that it isn't considered overdue. Catalog
  /// queries and commands do this automatically.
  public static void progressed() {
    if (CURRENT.isBound()) {
      CURRENT.get().progressed = true;
    }
  }

  void execute(Runnable step) {
    try {
      ScopedValue.where(CURRENT, this).run(step);
    } catch (RuntimeException | Error e) {
      failure = e;
    }
  }

  /// Returns whether progress was reported since the last call, and clears the flag. Any thread may
  /// call this.
  boolean takeProgress() {
    boolean seen = progressed;
    if (seen) {
      progressed = false;
    }
    return seen;
  }

  Optional<Wakeup> wakeup() {
    return Optional.ofNullable(wakeup);
  }

  boolean awaitsCatalog() {
    return awaitsCatalog;
  }

  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  boolean wasSkipped() {
    return skipped;
  }
}
