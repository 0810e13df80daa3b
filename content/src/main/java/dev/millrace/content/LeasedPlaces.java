package dev.millrace.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.content.ChunkPlaces.Place;
import dev.millrace.model.Bucket;
import dev.millrace.model.ChunkId;
import dev.millrace.model.ChunkPosition;
import dev.millrace.model.Extent;
import dev.millrace.model.Manifest;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shortfall;
import dev.millrace.model.WriteOrder;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.StorageNodes.Reach;
import dev.millrace.net.VolumeLease;
import dev.millrace.net.VolumeLeases;
import dev.millrace.wire.seal.Recovery;
import dev.millrace.wire.seal.RecoveryCodec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Places in volumes that the leading master has leased. Thread-safe.
///
/// A writer stays on a volume for a run of 64 MiB, so that a task finds its whole piece on one
/// node. Where all is on this node anyway, each chunk goes to the next volume, so that all disks
/// have work.
final class LeasedPlaces implements ChunkPlaces {
  private static final Logger LOG = LoggerFactory.getLogger(LeasedPlaces.class);

  static final long RUN_BYTES = 64 * ByteUnits.MIB;

  /// What all writers of a store share.
  record Tools(
      Catalog catalog,
      VolumeLeases leases,
      StorageNodes nodes,
      VolumeMap map,
      Members members,
      RecoveryCodec codec,
      IdSource ids) {}

  private final Tools tools;
  private final WriteOrder order;
  private final Clock clock;
  private final long beganNanos;
  private final long beganMillis;
  private final Map<ChunkId, Shortfall> degraded = new ConcurrentHashMap<>();

  private volatile @Nullable Bucket knownBucket;
  private volatile boolean atOtherNodes;

  @GuardedBy("this")
  private @Nullable VolumeLease lease;

  @GuardedBy("this")
  private long run;

  /// Why there was no lease. The other chunks do not wait for the same answer.
  @GuardedBy("this")
  private @Nullable MillraceException refusal;

  LeasedPlaces(Tools tools, WriteOrder order, Clock clock) {
    this.tools = tools;
    this.order = order;
    this.clock = clock;
    this.beganNanos = clock.nanoTime();
    this.beganMillis = clock.currentMillis();
  }

  @Override
  public void check() {
    bucket();
  }

  private Bucket bucket() {
    Bucket bucket = knownBucket;
    if (bucket == null) {
      bucket = tools.catalog().query(new CatalogQuery.GetBucket(order.bucket()));
      knownBucket = bucket;
    }
    return bucket;
  }

  @Override
  public Place place(ChunkPosition position, Set<NodeId> avoid) {
    VolumeLease held = lease(position.offset() / RUN_BYTES, avoid);
    ChunkId id = new ChunkId(held.volume().id().value(), tools.ids().random64());
    held.shortfall().ifPresent(shortfall -> degraded.put(id, shortfall));
    Recovery recovery =
        new Recovery(
            order.bucket(),
            order.key(),
            order.version(),
            order.piece(),
            position.extent(),
            position.offset(),
            position.lastExtent(),
            position.lastPiece(),
            order.dataKey());
    return new Place(id, held.volume(), tools.codec().seal(id, recovery));
  }

  private synchronized VolumeLease lease(long wantedRun, Set<NodeId> avoid) {
    if (refusal != null) {
      throw refusal;
    }
    if (lease == null || wantedRun > run || !goesOn(lease, avoid)) {
      try {
        lease = newLease(avoid);
      } catch (MillraceException e) {
        refusal = e;
        throw e;
      }
      run = Math.max(run, wantedRun);
    }
    return lease;
  }

  private boolean goesOn(VolumeLease held, Set<NodeId> avoid) {
    return !tools.nodes().allHere(held.volume())
        && Clock.system().nanoTime() - held.untilNanos() < 0
        && held.volume().members().stream()
            .noneMatch(
                member -> avoid.contains(member) || tools.nodes().reach(member) == Reach.SILENT);
  }

  @GuardedBy("this")
  private VolumeLease newLease(Set<NodeId> avoid) {
    Bucket bucket = bucket();
    VolumeLease fresh = tools.leases().open(bucket.policy(), avoid);
    if (fresh.shortfall().isPresent() && (order.requireFull() || bucket.fullWrites())) {
      throw new MillraceException(
          ErrorCode.TOO_FEW_COPIES,
          Text.printable(order.bucket() + "/" + order.key())
              + ": not stored, it would have only "
              + fresh.shortfall().get()
              + ": try again when 'millrace health' is good, or "
              + (bucket.fullWrites()
                  ? "allow fewer copies with 'millrace policy'"
                  : "leave out --require-full"));
    }
    tools.map().remember(fresh.volume());
    if (!tools.nodes().allHere(fresh.volume())) {
      atOtherNodes = true;
    }
    return fresh;
  }

  @Override
  public void failed(Place place, Map<NodeId, ErrorCode> reasons) {
    tools.members().free(place.volume(), List.of(place.id()));
    VolumeLease ended = new VolumeLease(place.volume(), Clock.system().nanoTime());
    reasons.forEach((member, reason) -> tools.leases().report(ended, member, reason));
    synchronized (this) {
      if (lease != null && lease.volume().equals(place.volume())) {
        lease = null;
      }
    }
  }

  @Override
  public Manifest manifest(List<Extent> extents) {
    refuseOldWriter();
    if (degraded.isEmpty()) {
      return new Manifest(extents);
    }
    Optional<Shortfall> worst =
        Shortfall.worst(
            extents.stream().map(extent -> degraded.get(extent.chunk())).filter(Objects::nonNull));
    worst.ifPresent(shortfall ->
        LOG.warn(
            "event=write-degraded bucket={} version={} copies={} target={} reason=\"{}\"",
            order.bucket(),
            order.version(),
            shortfall.copies(),
            shortfall.target(),
            shortfall.reason()));
    return new Manifest(extents, worst);
  }

  /// Other nodes do not know of this writer. Its first chunks may have been swept so long ago that
  /// the catalog would no longer refuse them. A monotonic clock stands still while its machine
  /// sleeps.
  private void refuseOldWriter() {
    long days =
        Math.max(
            TimeUnit.NANOSECONDS.toDays(clock.nanoTime() - beganNanos),
            TimeUnit.MILLISECONDS.toDays(clock.currentMillis() - beganMillis));
    if (atOtherNodes && days >= CatalogCommand.CondemnChunks.CONDEMNED_DAYS) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "stored bytes: writing them took "
              + days
              + " days, and they may be gone: write them again");
    }
  }

  @Override
  public void free(List<Extent> extents) {
    tools.members().free(tools.map(), extents);
  }
}
