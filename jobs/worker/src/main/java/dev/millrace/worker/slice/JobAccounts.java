package dev.millrace.worker.slice;

import dev.millrace.base.Check;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Tracks the time that jobs and levels have received, and decides which job runs next. It uses
/// start-time fair queueing (Goyal, Vin and Cheng, 1996) twice: among the levels, and among the
/// jobs in each level.
///
/// Each level has a *pace*: its charged time, weighted so that all levels advance equally fast when
/// each gets its target share. Within a level, each job has a *served* time. Both count only time
/// during which some pipeline was waiting, so using an uncontended slot costs nothing.
///
/// The *virtual* pace is that of the level that most recently got a slot, and each level likewise
/// has a virtual served time. When a job starts waiting or changes level, it and its level are
/// raised to these virtual values. They get their share from then on, but no credit for the past,
/// when they wanted less. Otherwise a level that was idle, or had too few pipelines to use its
/// share, would return with a far lower pace and starve the others until it caught up. Only level 0
/// may keep some credit, one small quantum per slot, so that a small job starts immediately in as
/// many slots as it can use.
///
/// Not thread-safe. Times are nanoseconds of one monotonic clock.
final class JobAccounts {
  /// How many of the most recent jobs with no pipeline on this worker have their usage remembered.
  static final int IDLE_JOBS = 10_000;

  /// The most CPU time that one report can charge beyond the time for which the slot was held.
  static final long MAX_BESIDE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Map<JobId, JobAccount> present = new LinkedHashMap<>();
  private final Map<JobId, JobAccount> idle =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<JobId, JobAccount> eldest) {
          return size() > IDLE_JOBS;
        }
      };
  private final int slots;
  private final long[] paceNanos = new long[Levels.COUNT];
  private final long[] virtualServedNanos = new long[Levels.COUNT];
  private long virtualPaceNanos;
  private long settledNanos;
  private long opened;

  /// The scheduling order. The level that is furthest behind its target comes first, and the lower
  /// level wins a tie. Within a level, the job that has been served least comes first.
  final Comparator<JobAccount> order =
      Comparator.<JobAccount>comparingLong(account -> paceNanos(account.level))
          .thenComparingInt(account -> account.level)
          .thenComparingLong(account -> account.servedNanos)
          .thenComparingLong(account -> account.turn)
          .thenComparingLong(account -> account.number);

  JobAccounts(int slots, long now) {
    this.slots = slots;
    this.settledNanos = now;
  }

  private long paceNanos(int level) {
    return paceNanos[level];
  }

  /// The time up to which all accounts are up to date.
  long settledNanos() {
    return settledNanos;
  }

  /// Returns a job's account for a new pipeline. The job's earlier usage is preserved.
  JobAccount open(JobId job, Priority priority) {
    JobAccount account = present.get(job);
    if (account == null) {
      account = idle.remove(job);
      if (account == null) {
        account = new JobAccount(job, ++opened, priority);
      }
      present.put(job, account);
    }
    if (account.priority != priority) {
      account.priority = priority;
      relevel(account);
    }
    account.pipelines++;
    return account;
  }

  /// A pipeline of the job has ended.
  void close(JobAccount account) {
    account.pipelines--;
    if (account.pipelines == 0) {
      Check.that(
          account.waiting + account.running == 0 && account.unreportedNanos == 0,
          "job %s: %d ns unreported at its end",
          account.job,
          account.unreportedNanos);
      present.remove(account.job);
      idle.put(account.job, account);
    }
  }

  /// Called when a pipeline of the job starts waiting, before it is counted as waiting.
  void want(JobAccount account) {
    if (account.waiting == 0) {
      lift(account);
    }
  }

  private void lift(JobAccount account) {
    int level = account.level;
    paceNanos[level] = Math.max(paceNanos[level], virtualPaceNanos - savedNanos(level));
    account.servedNanos = Math.max(account.servedNanos, virtualServedNanos[level]);
  }

  private long savedNanos(int level) {
    return level == 0 ? Levels.SMALL_QUANTUM_NANOS * slots : 0;
  }

  /// Advances the virtual times when a pipeline of the job starts a quantum. No waiting pipeline
  /// ranks ahead of it.
  void dispatched(JobAccount account) {
    int level = account.level;
    virtualPaceNanos = Math.max(virtualPaceNanos, paceNanos[level]);
    virtualServedNanos[level] = Math.max(virtualServedNanos[level], account.servedNanos);
  }

  /// Charges all running jobs up to `now`, assuming that nothing has changed since the previous
  /// call.
  ///
  /// @param contended whether a pipeline was waiting during that time
  void settle(long now, boolean contended) {
    long passed = now - settledNanos;
    Check.that(passed >= 0, "time went back by %d ns", -passed);
    settledNanos = now;
    if (passed > 0) {
      for (JobAccount account : present.values()) {
        if (account.running > 0) {
          hold(account, passed * account.running, contended);
        }
      }
    }
  }

  /// Charges a job for slot time, dividing it among the levels that the job passes through.
  /// Otherwise a long slice that began at level 0 would count against all small jobs.
  private void hold(JobAccount account, long nanos, boolean contended) {
    for (long left = nanos; left > 0; ) {
      long part = Math.min(left, Levels.roomNanos(account.priority, account.chargedNanos()));
      account.unreportedNanos += part;
      if (contended) {
        serve(account, part);
      }
      relevel(account);
      left -= part;
    }
  }

  private void serve(JobAccount account, long nanos) {
    long charged = Levels.charge(account.priority, nanos);
    account.servedNanos += charged;
    paceNanos[account.level] += Levels.pace(account.level, charged);
  }

  /// Replaces the provisional slot time with the reported CPU time. Any excess of CPU time is
  /// charged as if a slot had been held for it, up to 30 s.
  ///
  /// @param contended whether a pipeline is waiting
  void report(JobAccount account, long heldNanos, long cpuNanos, boolean contended) {
    long beside = Math.clamp(cpuNanos - heldNanos, 0, MAX_BESIDE_NANOS);
    hold(account, beside, contended);
    account.unreportedNanos -= heldNanos + beside;
    account.usedNanos += cpuNanos;
    relevel(account);
  }

  private void relevel(JobAccount account) {
    int level = Levels.of(account.chargedNanos());
    if (level != account.level) {
      account.level = level;
      account.servedNanos = 0;
      lift(account);
    }
  }

  /// Checks the invariants of one account.
  ///
  /// @param heldNanos the slot time that the job's pipelines have held but not reported
  void verify(JobAccount account, long heldNanos) {
    JobId job = account.job;
    Check.that(present.get(job) == account, "job %s: not known", job);
    Check.that(!idle.containsKey(job), "job %s: idle with pipelines", job);
    Check.that(
        account.unreportedNanos == heldNanos,
        "job %s: %d ns unreported, %d held",
        job,
        account.unreportedNanos,
        heldNanos);
    Check.that(
        account.level == Levels.of(account.chargedNanos()),
        "job %s: level %d at %d ns",
        job,
        account.level,
        account.chargedNanos());
    if (account.waiting > 0) {
      Check.that(
          account.servedNanos >= virtualServedNanos[account.level],
          "job %s: waits at %d ns, and one was let in at %d",
          job,
          account.servedNanos,
          virtualServedNanos[account.level]);
      Check.that(
          paceNanos[account.level] >= virtualPaceNanos - savedNanos(account.level),
          "level %d: waits at %d, and one was let in at %d",
          account.level,
          paceNanos[account.level],
          virtualPaceNanos);
    }
  }

  /// Checks that `accounts` are exactly those with pipelines.
  void verify(Set<JobAccount> accounts) {
    Check.that(Set.copyOf(present.values()).equals(accounts), "%d jobs present", present.size());
    Check.that(idle.size() <= IDLE_JOBS, "%d idle jobs", idle.size());
  }
}
