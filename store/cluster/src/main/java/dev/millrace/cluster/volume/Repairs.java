package dev.millrace.cluster.volume;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.cluster.Roster;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Redundancy;
import dev.millrace.net.Catalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does what [VolumeLife] and [RepairPlanner] decide. One thread calls [#step]; the other methods
/// are thread-safe.
final class Repairs {
  private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

  /// After its nth failure in a row a volume rests for n seconds, up to this many.
  private static final int LONGEST_REST_SECONDS = 60;

  /// So many failures in a row need a person.
  private static final int REPORTED_FAILURES = 5;

  /// Volumes that are being closed or fenced at a time.
  private static final int MOST_CLOSINGS = 32;

  /// For the estimate, until a repair has shown its speed.
  private static final double USUAL_BYTES_PER_SECOND = 50e6;

  /// The most urgent of the waiting moves, which each step tries to start.
  private static final int MOST_RETRIED = 256;

  /// A move whose nodes are busy.
  private record Waiting(int safety, VolumeId volume, long bytes) {}

  private record Backlog(int volumes, long bytes) {}

  private record Setback(int count, long untilNanos, String reason) {}

  private final Catalog catalog;
  private final Roster roster;
  private final VolumeBook book;
  private final Fleet fleet;
  private final Throttle throttle;
  private final Clock clock;
  private final Semaphore closings = new Semaphore(MOST_CLOSINGS);
  private final Map<VolumeId, Repair> active = new ConcurrentHashMap<>();
  private final Map<VolumeId, Setback> setbacks = new ConcurrentHashMap<>();
  private final VolumeVisits visits;
  private final Map<VolumeId, Waiting> waiting = new HashMap<>();
  private final Set<Waiting> byUrgency =
      new TreeSet<>(Comparator.comparingInt(Waiting::safety).thenComparing(Waiting::volume));
  private long waitingBytes;
  private boolean networkFault;
  private volatile Backlog backlog = new Backlog(0, 0);

  Repairs(
      Catalog catalog,
      Roster roster,
      VolumeBook book,
      Fleet fleet,
      Throttle throttle,
      Clock clock) {
    this.catalog = catalog;
    this.roster = roster;
    this.book = book;
    this.fleet = fleet;
    this.visits = new VolumeVisits(book, fleet);
    this.throttle = throttle;
    this.clock = clock;
  }

  void step(Executor threads) {
    book.load();
    if (networkFault != roster.networkFault()) {
      networkFault = !networkFault;
      book.touchAll();
    }
    // In this order: work that has ended has also renewed the inventories of its nodes.
    List<VolumeFacts> idle = takeIdle();
    Sites sites = fleet.sites();
    List<VolumeFacts> plannable = new ArrayList<>();
    for (VolumeFacts facts : idle) {
      Volume.State state = VolumeLife.state(facts, sites);
      // A member that can't be fenced must not keep the volume from being repaired.
      boolean fence =
          !setbacks.containsKey(facts.id()) && !VolumeLife.unfenced(facts.row(), sites).isEmpty();
      if (state == facts.row().state() && !fence) {
        plannable.add(facts);
      } else if (closings.tryAcquire()) {
        start(threads, facts.row(), () -> enter(facts.row(), state, sites), closings::release);
      } else {
        visits.defer(facts.id());
      }
    }
    RepairPlanner.Plan plan = planner(sites).plan(networkFault ? List.of() : plannable);
    plan.waiting().forEach(this::enqueue);
    backlog = new Backlog(waiting.size(), waitingBytes);
    for (Move move : plan.start()) {
      Repair repair = new Repair(move, catalog, book, fleet, throttle, clock);
      active.put(move.volume(), repair);
      start(threads, move.facts().row(), repair::run, () -> active.remove(move.volume()));
    }
    plannable.stream()
        .map(VolumeFacts::id)
        .filter(id -> !active.containsKey(id) && !isResting(id))
        .forEach(setbacks::remove);
  }

  /// The volumes to look at on which no work is under way. They don't count as waiting any more.
  private List<VolumeFacts> takeIdle() {
    List<VolumeId> urgent = byUrgency.stream().limit(MOST_RETRIED).map(Waiting::volume).toList();
    List<VolumeFacts> idle = new ArrayList<>();
    for (VolumeFacts facts : visits.next(urgent)) {
      Waiting before = waiting.remove(facts.id());
      if (before != null) {
        byUrgency.remove(before);
        waitingBytes -= before.bytes();
      }
      if (isResting(facts.id())) {
        visits.defer(facts.id());
      } else if (!book.isClaimed(facts.id())) {
        // Work that has just ended may have changed the facts.
        idle.add(book.find(facts.id()).orElse(facts));
      }
    }
    return idle;
  }

  private void enqueue(Move move) {
    Waiting entry = new Waiting(move.safety(), move.volume(), move.bytes());
    waiting.put(entry.volume(), entry);
    byUrgency.add(entry);
    waitingBytes += entry.bytes();
  }

  RepairPlanner planner(Sites sites) {
    return new RepairPlanner(sites, active.values().stream().map(Repair::move).toList());
  }

  private boolean isResting(VolumeId volume) {
    Setback setback = setbacks.get(volume);
    return setback != null && clock.nanoTime() - setback.untilNanos() < 0;
  }

  /// Gives a volume a state that takes no writes, and tells its members.
  private void enter(Volume before, Volume.State state, Sites sites) {
    boolean same = state == before.state() && sites.epoch(before.id()) <= before.epoch();
    Volume row = same ? before : book.advance(before.next(state, before.members()), sites);
    for (Site member : VolumeLife.unfenced(row, sites)) {
      fleet.at(member.id()).seal(row.storedAs(member.id()), row.epoch());
    }
  }

  /// Works on a volume, unless it has changed since the work was planned.
  ///
  /// @param atEnd runs in any case
  private void start(Executor threads, Volume row, Runnable work, Runnable atEnd) {
    if (!book.isCurrent(row) || !book.claim(row.id())) {
      atEnd.run();
      return;
    }
    threads.execute(() -> {
      try {
        work.run();
        setbacks.remove(row.id());
      } catch (MillraceException e) {
        failed(row.id(), String.valueOf(e.getMessage()));
      } finally {
        atEnd.run();
        book.release(row.id());
      }
    });
  }

  private void failed(VolumeId volume, String reason) {
    Setback before = setbacks.get(volume);
    int count = before == null ? 1 : before.count() + 1;
    long restNanos = TimeUnit.SECONDS.toNanos(Math.min(count, LONGEST_REST_SECONDS));
    setbacks.put(volume, new Setback(count, clock.nanoTime() + restNanos, reason));
    LOG.warn("event=repair-stopped volume={} failures={} reason=\"{}\"", volume, count, reason);
  }

  Redundancy.Repairing progress() {
    List<Repair> running = List.copyOf(active.values());
    Backlog next = backlog;
    long bytes = running.stream().mapToLong(Repair::bytesLeft).sum() + next.bytes();
    double speed = running.stream().mapToDouble(Repair::bytesPerSecond).sum();
    long seconds = (long) Math.ceil(bytes / (speed > 0 ? speed : USUAL_BYTES_PER_SECOND));
    return new Redundancy.Repairing(
        running.size(), running.size() + next.volumes(), bytes, Duration.ofSeconds(seconds));
  }

  Optional<Problem> problem() {
    return setbacks.values().stream()
        .filter(setback -> setback.count() >= REPORTED_FAILURES)
        .findAny()
        .map(setback ->
            new Problem(
                "a repair has failed " + setback.count() + " times (" + setback.reason() + ")",
                "check the disks and the logs of the nodes; the repair is tried again",
                false));
  }
}
