package dev.millrace.net.duty;

import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.net.Catalog;
import dev.millrace.net.ClusterView;
import dev.millrace.net.Registration;
import dev.millrace.net.StorePause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs the duties (recurring background tasks) of one node, each on its own thread, and records
/// their outcomes. Thread-safe.
///
/// A duty's *step* is the code that runs once per period. Some duties have a separate step for each
/// *subject*, such as each rule or each disk. The empty subject `""` stands for the duty as a
/// whole.
///
/// A step reports a failure by throwing, or through [DutyRun]. It is then retried within a minute,
/// regardless of its period. The error code UNSUPPORTED doesn't count as a failure, because such a
/// step is waiting for an upgrade to finish.
///
/// [DutyRun] holds the outcome of one run. A step calls its static methods to report on the run in
/// progress, for example that there is nothing to do until some event.
///
/// Outcomes aren't stored in the catalog, because its failures are a common reason for duties to
/// fail. An overdue run isn't interrupted, because that would close files that other threads use.
public final class Duties {

  /// A duty that needs only one gateway (a node that serves clients) runs on the preferred one. The
  /// other gateways run it once in this many periods, in case the preferred gateway can't.
  private static final int STANDBY_PERIODS = 60;

  private final Clock clock;
  private final DutyStates states;
  private final CatalogWakeups catalogWakeups;
  private final Optional<Catalog> catalog;

  /// Whether this node is the preferred gateway. Always true unless [#preferredWhile] is used.
  private final BooleanSupplier preferred;

  /// Creates the runner for a cluster node, which discards a duty's state when the duty stops.
  public Duties(Clock clock) {
    this(
        clock,
        new DutyStates(clock, Optional.empty()),
        new CatalogWakeups(),
        Optional.empty(),
        () -> true);
  }

  /// Creates the runner for a standalone node, which saves the states in `file` for the next
  /// process.
  public Duties(Clock clock, Path file) {
    this(
        clock,
        new DutyStates(clock, Optional.of(file)),
        new CatalogWakeups(),
        Optional.empty(),
        () -> true);
  }

  private Duties(
      Clock clock,
      DutyStates states,
      CatalogWakeups catalogWakeups,
      Optional<Catalog> catalog,
      BooleanSupplier preferred) {
    this.clock = clock;
    this.states = states;
    this.catalogWakeups = catalogWakeups;
    this.catalog = catalog;
    this.preferred = preferred;
  }

  /// Returns a runner that shares this one's state, and can also check the catalog to see whether
  /// the store is paused, as it is after a restore from a backup. A duty that must not run in a
  /// paused store (`waitsInPause`) can be started only through such a runner.
  public Duties withCatalog(Catalog store) {
    return new Duties(clock, states, catalogWakeups, Optional.of(store), preferred);
  }

  /// Returns a runner for a gateway of a cluster, which shares this one's state.
  ///
  /// @param isPreferredGateway tests whether this is the preferred gateway for
  ///   [DutyScope#ONE_GATEWAY] duties. A wrong result may delay or repeat work, but does no harm
  public Duties preferredWhile(BooleanSupplier isPreferredGateway) {
    return new Duties(clock, states, catalogWakeups, catalog, isPreferredGateway);
  }

  public Clock clock() {
    return clock;
  }

  public CatalogWakeups catalogWakeups() {
    return catalogWakeups;
  }

  /// Runs a step repeatedly, at the intervals that [DutySchedule] chooses.
  ///
  /// @return a handle that interrupts the step and waits for it to end
  public Registration start(Duty duty, Runnable step) {
    return new Loop(duty).start(loop -> run(duty, "", step, loop::isClosed));
  }

  /// Like [#start], for a step that completes all pending work in one run. New work can only come
  /// from a catalog change, so the duty sleeps until there is one.
  public Registration startOnCatalogChange(Duty duty, Runnable step) {
    return start(
        duty,
        () -> {
          step.run();
          DutyRun.idleUntilCatalogChanges();
        });
  }

  /// Like [#start], for a step that has urgent work only after the cluster map has changed.
  public Registration startOnMapChange(Duty duty, ClusterView view, Runnable step) {
    var changed = new Wakeup();
    return Registration.of(
        view.onChange(changed::signal),
        start(
            duty,
            () -> {
              step.run();
              DutyRun.idleUntil(changed);
            }));
  }

  /// Once per period, starts a step for each subject that doesn't already have one running. Each
  /// step has its own thread, so none can delay another.
  ///
  /// @param steps supplies the steps, keyed by subject. Subjects appear in messages
  /// @return a handle that interrupts the steps and waits for them to end
  public Registration startEach(Duty duty, Supplier<Map<String, Runnable>> steps) {
    return new Loop(duty)
        .start(loop -> {
          // Listing the subjects and starting their threads counts as a run of the duty as a whole.
          DutyRun listing =
              states
                  .runs()
                  .execute(
                      duty,
                      "",
                      () -> {
                        Map<String, Runnable> currentSteps = steps.get();
                        states.recordSubjects(duty, currentSteps.keySet());
                        loop.fork(currentSteps);
                      });
          if (!loop.isClosed()) {
            listing.failure().ifPresent(cause -> fail(duty, "", cause));
          }
          return listing;
        });
  }

  /// Runs a step in this thread.
  ///
  /// @return false when it has failed
  public boolean runOnce(Duty duty, Runnable step) {
    return run(duty, "", step, () -> false).failure().isEmpty();
  }

  /// Runs a subject's step in this thread, unless a step for that subject is already running.
  public void runOnce(Duty duty, String subject, Runnable step) {
    runUnlessAlreadyRunning(duty, subject, step, () -> false);
  }

  private void runUnlessAlreadyRunning(
      Duty duty, String subject, Runnable step, BooleanSupplier closed) {
    if (states.claim(duty, subject)) {
      try {
        // Stopping the duty interrupts the subject's previous step, which then releases its claim.
        // That may be why this claim succeeded, so check only now whether the duty was stopped.
        if (!closed.getAsBoolean()) {
          run(duty, subject, step, closed);
        }
      } finally {
        states.release(duty, subject);
      }
    }
  }

  /// Whether the last run of a duty has failed.
  public boolean hasFailed(Duty duty) {
    return states.of(duty).failures() > 0;
  }

  /// The states of the running duties, and of those saved in the state file.
  public List<DutyState> states() {
    return states.all();
  }

  /// Writes the state file, if there is one. The file is also written when a duty starts or stops
  /// failing persistently.
  public void save() {
    states.save();
  }

  /// Runs a step in this thread, and records its success or failure.
  ///
  /// @param closed tests whether the duty has been stopped by closing its handle
  private DutyRun run(Duty duty, String subject, Runnable step, BooleanSupplier closed) {
    DutyRun run =
        states
            .runs()
            .execute(
                duty,
                subject,
                () -> {
                  if (duty.waitsInPause() && StorePause.isPaused(catalog.orElseThrow())) {
                    states.paused(duty);
                    DutyRun.skipped();
                  } else {
                    step.run();
                  }
                });
    // An interrupted step may return early or throw anything, so its outcome is ignored.
    if (!closed.getAsBoolean()) {
      run.failure().ifPresent(cause -> fail(duty, subject, cause));
      if (run.failure().isEmpty() && !run.wasSkipped()) {
        states.succeeded(duty, subject);
      }
    }
    return run;
  }

  private void fail(Duty duty, String subject, Throwable cause) {
    if (!(cause instanceof MillraceException e && e.code() == ErrorCode.UNSUPPORTED)) {
      states.failed(duty, subject, cause);
    }
  }

  /// The threads of a duty that was started.
  private final class Loop {
    private final Duty duty;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Wakeup catalogChanged = new Wakeup();

    /// Accessed only by the timer thread, and by the closing thread after it has joined the timer.
    private final List<Thread> subjectThreads = new ArrayList<>();

    Loop(Duty duty) {
      Check.that(!duty.waitsInPause() || catalog.isPresent(), "%s needs a catalog", duty);
      this.duty = duty;
    }

    /// Starts the timer thread, which calls `turn` once per period to run the duty.
    Registration start(Function<Loop, DutyRun> turn) {
      states.started(duty);
      Thread timer = thread(() -> repeat(() -> turn.apply(this)));
      return () -> {
        if (closed.compareAndSet(false, true)) {
          stop(List.of(timer));
          stop(subjectThreads);
          catalogWakeups.remove(catalogChanged);
          states.stopped(duty);
        }
      };
    }

    boolean isClosed() {
      return closed.get();
    }

    private void repeat(Supplier<DutyRun> turn) {
      // The event that the previous run asked to wait for, if it had nothing more to do.
      Optional<Wakeup> event = Optional.empty();
      for (long count = 1; !isClosed(); count++) {
        try {
          DutyState state = states.of(duty);
          sleep(
              count == 1
                  ? DutySchedule.firstPause(duty, state, clock.currentMillis())
                  : DutySchedule.pause(duty, state),
              event);
          event = !isClosed() && shouldRunHere(count) ? awaitedEvent(turn.get()) : Optional.empty();
        } catch (InterruptedException _) {
          // Ignore the interrupt. The loop ends only when the duty has been closed.
        } catch (RuntimeException | Error e) {
          if (!isClosed()) {
            fail(duty, "", e);
          }
        }
      }
    }

    /// Returns the event to wait for before the next run, or empty to run again after the usual
    /// pause. A run that failed or was skipped still has work to do, so it waits for no event.
    private Optional<Wakeup> awaitedEvent(DutyRun run) {
      if (run.failure().isPresent() || run.wasSkipped()) {
        return Optional.empty();
      }
      // `listen` returns false if a catalog change could be missed: on the first call, or while
      // nothing on this node signals such changes. The duty then can't sleep until the next change.
      return run.awaitsCatalog() && catalogWakeups.listen(catalogChanged)
          ? Optional.of(catalogChanged)
          : run.wakeup();
    }

    /// Sleeps for `pause`, which is shortened slightly so that different duties wake up together.
    /// If there is an `event`, this first waits for it, for up to `maxIdleWait`, and then sleeps
    /// only for what is left of the pause.
    private void sleep(Duration pause, Optional<Wakeup> event) throws InterruptedException {
      long startNanos = Clock.system().nanoTime();
      if (event.isPresent()) {
        event.get().await(DutySchedule.aligned(DutySchedule.maxIdleWait(duty), startNanos));
      }
      Thread.sleep(
          DutySchedule.aligned(pause, startNanos)
              .minusNanos(Clock.system().nanoTime() - startNanos));
    }

    /// Whether this node runs the duty in period number `count`. It always does, except for a
    /// `ONE_GATEWAY` duty on a gateway that isn't the preferred one. Such a gateway runs the duty
    /// once in `STANDBY_PERIODS`, or in every period while the duty keeps failing there.
    private boolean shouldRunHere(long count) {
      return duty.scope() != DutyScope.ONE_GATEWAY
          || preferred.getAsBoolean()
          || count % STANDBY_PERIODS == 0
          || states.of(duty).keepsFailing();
    }

    /// Starts a thread for each subject's step.
    void fork(Map<String, Runnable> steps) {
      subjectThreads.removeIf(thread -> !thread.isAlive());
      steps.forEach((subject, step) ->
          subjectThreads.add(
              thread(() -> runUnlessAlreadyRunning(duty, subject, step, this::isClosed))));
    }

    private Thread thread(Runnable work) {
      // A hanging disk would block a virtual thread's carrier, so disk work gets a platform thread.
      Thread.Builder builder =
          duty.callsDisks() ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
      return builder.name("millrace-" + duty.label()).start(work);
    }

    private static void stop(List<Thread> threads) {
      threads.forEach(Thread::interrupt);
      threads.forEach(thread -> Waits.uninterrupted(thread::join));
    }
  }
}
