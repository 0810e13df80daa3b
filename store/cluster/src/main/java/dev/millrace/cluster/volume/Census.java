package dev.millrace.cluster.volume;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.model.VolumeId;
import dev.millrace.net.Catalog;
import dev.millrace.net.duty.DutyRun;
import dev.millrace.wire.volume.ChunkSet;
import dev.millrace.wire.volume.Inventory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds missing and orphaned chunks by comparing what the nodes hold with what the catalog
/// references. A volume is due for a count when it may have changed, or after a day. Thread-safe.
///
/// For example, the catalog references chunks 1, 2 and 3 of a volume. Node A holds 1, 2, 3 and 4,
/// and node B holds 1 and 3. The count records that B lacks chunk 2, for [RepairPlanner] to act on,
/// and reports chunk 4 as unreferenced.
///
/// Routine counts of large volumes are throttled: after one that took 200 ms, the next waits for 10
/// seconds. A count that may reveal a new loss doesn't wait.
final class Census {
  private static final Logger LOG = LoggerFactory.getLogger(Census.class);
  private static final Duration AT_LEAST_EVERY = Duration.ofDays(1);

  /// The number of chunks from which a volume's routine counts are throttled.
  private static final int MANY_CHUNKS = 10_000;

  /// After a routine count of a volume with [#MANY_CHUNKS], the next such count waits for this many
  /// times as long as it took.
  private static final int REST_FACTOR = 50;

  private final Catalog catalog;
  private final VolumeTable volumeTable;
  private final StorageControl storage;
  private final VolumeWorklist worklist;
  private final BiConsumer<VolumeId, ChunkSet> unnamed;
  private final Clock clock;
  private final ReentrantLock counting = new ReentrantLock();
  private volatile long restEndNanos;

  /// @param unnamed receives each volume's unreferenced chunks
  Census(
      Catalog catalog,
      VolumeTable volumeTable,
      StorageControl storage,
      BiConsumer<VolumeId, ChunkSet> unnamed,
      Clock clock) {
    this.catalog = catalog;
    this.volumeTable = volumeTable;
    this.storage = storage;
    this.worklist = new VolumeWorklist(volumeTable, storage);
    this.unnamed = unnamed;
    this.clock = clock;
    this.restEndNanos = clock.nanoTime();
  }

  /// Counts the volumes that are due.
  void step() {
    counting.lock();
    try {
      List<VolumeFacts> volumes = worklist.next(List.of());
      StorageHosts hosts = storage.hosts();
      List<VolumeFacts> routine = new ArrayList<>();
      for (VolumeFacts facts : volumes) {
        List<StorageHost> holders = hosts.holders(facts.row());
        if (canCount(facts, holders) && isDue(facts, holders)) {
          // Revisit it later, in case it isn't counted now.
          worklist.defer(facts.id());
          if (isRoutine(facts, holders)) {
            routine.add(facts);
          } else if (!Thread.currentThread().isInterrupted()) {
            count(facts, holders);
            hosts = storage.hosts();
          }
        }
      }
      // Start with the least recently counted, so that a busy volume doesn't take every turn.
      long now = clock.nanoTime();
      routine.sort(Comparator.comparingLong(it -> it.count().orElseThrow().takenNanos() - now));
      routine.forEach(this::countUnlessBackingOff);
    } finally {
      counting.unlock();
    }
  }

  private boolean canCount(VolumeFacts facts, List<StorageHost> holders) {
    return !volumeTable.isClaimed(facts.id()) && holders.stream().allMatch(StorageHost::ready);
  }

  /// Whether a count of a large volume is due only because of writes, deletes or elapsed time. Such
  /// a count may find orphans, but isn't expected to find new losses.
  private static boolean isRoutine(VolumeFacts facts, List<StorageHost> holders) {
    return facts
            .count()
            .filter(it -> it.named() >= MANY_CHUNKS && it.epoch() == facts.row().epoch())
            .isPresent()
        && holders.stream()
            .allMatch(host ->
                facts
                    .verified(host)
                    .flatMap(
                        copy -> host.holding(facts.row()).filter(now -> lacksTheSame(copy, now)))
                    .isPresent());
  }

  /// Whether a copy can be assumed to lack the same chunks as at its last count. That is unknown
  /// for a copy that lacked all chunks, because they weren't listed.
  private static boolean lacksTheSame(CensusResult.Copy copy, Inventory.Holding now) {
    return copy.complete()
        || (now.epoch().open()
            && !copy.missing().isEmpty()
            && copy.holding().filter(then -> then.damaged() == now.damaged()).isPresent());
  }

  /// Runs a routine count unless the throttle forbids it. A failed count starts no pause, because
  /// its volume stays the oldest and would take every turn.
  private void countUnlessBackingOff(VolumeFacts facts) {
    long startNanos = clock.nanoTime();
    if (startNanos - restEndNanos >= 0 && !Thread.currentThread().isInterrupted()) {
      List<StorageHost> holders = storage.hosts().holders(facts.row());
      if (canCount(facts, holders) && count(facts, holders)) {
        restEndNanos = clock.nanoTime() + REST_FACTOR * (clock.nanoTime() - startNanos);
      }
    }
  }

  private boolean isDue(VolumeFacts facts, List<StorageHost> holders) {
    CensusResult count = facts.count().orElse(null);
    return count == null
        || count.epoch() != facts.row().epoch()
        || count.fingerprint() != facts.demand().fingerprint()
        || count.copies().size() != holders.size()
        || clock.nanoTime() - count.takenNanos() >= AT_LEAST_EVERY.toNanos()
        || !holders.stream()
            .allMatch(host ->
                facts
                    .copy(host)
                    .filter(copy -> unchanged(copy, host.holding(facts.row())))
                    .isPresent());
  }

  /// Whether a copy is unchanged since its count, ignoring new writes to an open volume that was
  /// complete.
  private static boolean unchanged(CensusResult.Copy copy, Optional<Inventory.Holding> now) {
    Optional<Inventory.Holding> then = copy.holding();
    if (!copy.complete() || then.isEmpty() || now.isEmpty() || !now.get().epoch().open()) {
      return then.equals(now);
    }
    return then.get().damaged() == now.get().damaged() && then.get().chunks() <= now.get().chunks();
  }

  /// Counts one volume, and returns whether that succeeded.
  private boolean count(VolumeFacts facts, List<StorageHost> holders) {
    try {
      ChunkSurvey survey = ChunkSurvey.take(facts.row(), holders, catalog, storage);
      CensusResult count =
          survey.count(facts.row(), holders, facts.demand().fingerprint(), clock.nanoTime());
      volumeTable.counted(facts.id(), count);
      ChunkSet stored =
          holders.stream()
              .flatMap(host -> host.holding(facts.row()).stream())
              .map(Inventory.Holding::someDamaged)
              .reduce(survey.atAny(facts.row().members()), ChunkSet::plus);
      unnamed.accept(facts.id(), stored.minus(survey.named()));
      count
          .copies()
          .forEach((node, copy) -> {
            if (!copy.complete() && facts.row().members().contains(node)) {
              LOG.warn(
                  "event=copy-incomplete volume={} node={} lacking={} chunks={}",
                  facts.id(),
                  node,
                  copy.lacking(),
                  count.named());
            }
          });
      return true;
    } catch (MillraceException e) {
      LOG.info("event=census-failed volume={} reason=\"{}\"", facts.id(), e.getMessage());
      DutyRun.failed(e);
      return false;
    }
  }
}
