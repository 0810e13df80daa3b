package dev.millrace.storage.maintenance;

import dev.millrace.base.Clock;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ChunkId;
import dev.millrace.model.FirstSeenTimes;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.net.LongSteps;
import dev.millrace.net.duty.DutyRun;
import dev.millrace.volumes.ChunkStore;
import dev.millrace.volumes.VolumeUsage;
import dev.millrace.wire.volume.ChunkSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes chunks of this node that the catalog has not known for a day: their writer died. See
/// decision 21.
///
/// A chunk that is stored but not committed yet is unknown too. So the catalog condemns a chunk
/// before it is deleted: a later commit is refused, for every writer. That its writer is not
/// refused after days of work is a matter of time: no writer of this process that is still at work
/// may be older than the time for which the chunk has been seen, and that must hold for an hour,
/// far longer than from a writer's end to its commit. Times count from the first sight in this
/// process.
///
/// A pass over many chunks is spread over up to 24 rounds, by volume. Single-threaded.
public final class OrphanSweep {
  /// How long a chunk must have been unknown before it is deleted.
  static final Duration AGE = Duration.ofDays(1);

  /// How long a chunk must have had neither name nor writer. What a writer has finished may wait to
  /// be committed.
  static final Duration SETTLE = Duration.ofHours(1);

  private static final int MAX_NOTED = 200_000;
  static final int CHUNKS_OF_A_ROUND = 100_000;
  private static final int MAX_ROUNDS = 24;
  private static final Logger LOG = LoggerFactory.getLogger(OrphanSweep.class);

  private final ChunkStore store;
  private final Catalog catalog;
  private final Supplier<Optional<Duration>> oldestWriterAge;
  private final Clock clock;
  private final Duration age;
  private final long settleNanos;
  private final FirstSeenTimes firstSeen = new FirstSeenTimes(MAX_NOTED);
  private final FirstSeenTimes abandoned = new FirstSeenTimes(MAX_NOTED);
  private final int chunksOfARound;

  /// Counts the rounds. It begins at the day, so that processes that make one round a day take
  /// turns.
  private long turn;

  private int roundsOfPass;
  private int roundsLeft;

  /// A sweep that has seen nothing yet.
  ///
  /// @param oldestWriterAge how long the oldest writer, of any process that writes to this node,
  ///   has been at work
  public OrphanSweep(
      ChunkStore store,
      Catalog catalog,
      Supplier<Optional<Duration>> oldestWriterAge,
      Clock clock) {
    this(store, catalog, oldestWriterAge, clock, AGE, CHUNKS_OF_A_ROUND);
  }

  /// A sweep that deletes at first sight.
  public static OrphanSweep atFirstSight(
      SoleWriter proof, ChunkStore store, Catalog catalog, Clock clock) {
    return new OrphanSweep(
        store, catalog, Optional::empty, clock, Duration.ZERO, CHUNKS_OF_A_ROUND);
  }

  /// @param age how long a chunk must have been unknown
  OrphanSweep(
      ChunkStore store,
      Catalog catalog,
      Supplier<Optional<Duration>> oldestWriterAge,
      Clock clock,
      Duration age,
      int chunksOfARound) {
    this.chunksOfARound = chunksOfARound;
    this.turn = Duration.ofMillis(clock.currentMillis()).toDays();
    this.age = age;
    this.settleNanos = Math.min(age.toNanos(), SETTLE.toNanos());
    this.store = store;
    this.catalog = catalog;
    this.oldestWriterAge = oldestWriterAge;
    this.clock = clock;
  }

  /// Goes through the next part of the volumes: through all, when the node has few chunks.
  ///
  /// @return how many chunks were deleted
  public long round() {
    if (roundsLeft == 0) {
      roundsOfPass =
          Math.clamp(Math.ceilDiv(store.usage().chunks(), chunksOfARound), 1, MAX_ROUNDS);
      roundsLeft = roundsOfPass;
    }
    long deleted = 0;
    for (VolumeUsage volume : store.volumes()) {
      if (Math.floorMod(ChunkSet.hash(volume.id().value()), roundsOfPass)
          == Math.floorMod(turn, roundsOfPass)) {
        deleted += sweep(volume.id());
      }
    }
    turn++;
    if (--roundsLeft == 0) {
      firstSeen.endPass();
      abandoned.endPass();
    }
    if (deleted > 0) {
      LOG.warn("event=orphans-swept chunks={}", deleted);
    }
    return deleted;
  }

  private long sweep(VolumeId volume) {
    long deleted = 0;
    @Nullable ChunkId after = null;
    List<ChunkId> page;
    do {
      page = Thread.currentThread().isInterrupted() ? List.of() : page(volume, after);
      deleted += sweep(page);
      after = page.isEmpty() ? null : page.getLast();
    } while (page.size() == Limits.PAGE_ENTRIES);
    return deleted;
  }

  /// A volume that can't be listed holds up no other.
  private List<ChunkId> page(VolumeId volume, @Nullable ChunkId after) {
    try {
      return store.chunks(volume, after, Limits.PAGE_ENTRIES);
    } catch (MillraceException e) {
      LOG.warn("event=volume-not-swept volume={} reason=\"{}\"", volume, e.getMessage());
      DutyRun.failed(e);
      return List.of();
    }
  }

  private long sweep(List<ChunkId> page) {
    if (page.isEmpty()) {
      return 0;
    }
    // In this order: a writer must not look younger than a chunk of its own, and what is committed
    // while the catalog is asked must count as known.
    long now = clock.nanoTime();
    Optional<Duration> oldest = oldestWriterAge.get();
    Set<ChunkId> known = catalog.query(new CatalogQuery.KnownChunks(page));
    List<ChunkId> orphans =
        page.stream()
            .filter(chunk ->
                !known.contains(chunk)
                    && orphaned(Duration.ofNanos(firstSeen.nanosSince(chunk, now)), oldest, age)
                    && abandoned.nanosSince(chunk, now) >= settleNanos)
            .toList();
    if (orphans.isEmpty() || LongSteps.areRunning(catalog, clock)) {
      return 0;
    }
    Set<ChunkId> condemned = catalog.execute(new CatalogCommand.CondemnChunks(orphans));
    for (ChunkId chunk : condemned) {
      LOG.info("event=orphan-deleted chunk={}", chunk);
      store.delete(chunk);
    }
    return condemned.size();
  }

  /// Whether a chunk that was unknown for `seen` can have no writer.
  static boolean orphaned(Duration seen, Optional<Duration> oldestWriterAge, Duration age) {
    return seen.compareTo(age) >= 0
        && (oldestWriterAge.isEmpty() || oldestWriterAge.get().compareTo(seen) < 0);
  }
}
