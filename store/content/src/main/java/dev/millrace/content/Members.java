package dev.millrace.content;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.RecentMaximum;
import dev.millrace.model.ChunkId;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stripe;
import dev.millrace.model.Volume;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.ChunkService;
import dev.millrace.net.StorageNodes;
import dev.millrace.net.StorageNodes.Reach;
import dev.millrace.net.stripe.StripeCoder;
import dev.millrace.wire.ChunkBatch;
import dev.millrace.wire.SealedChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores and frees chunks at all members of a volume. Thread-safe.
final class Members {
  private static final Logger LOG = LoggerFactory.getLogger(Members.class);

  private static final long DELETE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// A member gets so many times as long as its slowest recent put took, when that is more than the
  /// caller allows. So a busy cluster becomes slower, and does not fail.
  private static final int SLOWDOWN = 3;

  private static final Duration RECENT = Duration.ofSeconds(30);
  private static final long LONGEST_PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// How long a small chunk waits for others at most.
  private static final Duration BATCH_WAIT = Duration.ofMillis(100);

  private final StorageNodes nodes;
  private final ChunkBatcher batcher = new ChunkBatcher(this::putAll, BATCH_WAIT);
  private final Map<NodeId, RecentMaximum> slowest = new ConcurrentHashMap<>();

  Members(StorageNodes nodes) {
    this.nodes = nodes;
  }

  /// Stores a chunk at all members in parallel; returns when each has answered or passed its
  /// deadline.
  ///
  /// @return those that failed; when there is one, others may have the chunk
  List<MemberFailure> put(Volume volume, SealedChunk chunk, long patienceNanos) {
    if (!(volume.policy() instanceof StoragePolicy.Erasure policy)) {
      return put(volume, Collections.nCopies(volume.members().size(), chunk), patienceNanos);
    }
    int shardBytes = StripeCoder.shardBytes(new Stripe(policy, chunk.plainBytes()));
    try (ShardBuffers buffers = new ShardBuffers(policy.members() - 1, shardBytes)) {
      return put(volume, StripeCoder.cut(chunk, policy, buffers.arrays()), patienceNanos);
    }
  }

  /// As [#put], for the only chunk of a writer. A small one may share its calls with others.
  List<MemberFailure> putSole(Volume volume, SealedChunk chunk, long patienceNanos) {
    return ChunkBatch.takes(chunk) && !(volume.policy() instanceof StoragePolicy.Erasure)
        ? batcher.put(volume, chunk, patienceNanos)
        : put(volume, chunk, patienceNanos);
  }

  /// As [#put], for small chunks of a volume that is not striped.
  List<MemberFailure> putAll(Volume volume, ChunkBatch batch, long patienceNanos) {
    return batch.chunks().size() == 1
        ? put(volume, batch.chunks().getFirst(), patienceNanos)
        : toAll(volume, patienceNanos, (_, chunks, context) -> chunks.putAll(context, batch));
  }

  /// @param parts what each member gets, in their order
  private List<MemberFailure> put(Volume volume, List<SealedChunk> parts, long patienceNanos) {
    return toAll(
        volume, patienceNanos, (index, chunks, context) -> chunks.put(context, parts.get(index)));
  }

  /// The call to the member with this index.
  private interface Put {
    void to(int index, ChunkService chunks, ChunkContext context);
  }

  private List<MemberFailure> toAll(Volume volume, long patienceNanos, Put call) {
    List<FutureTask<Boolean>> puts = new ArrayList<>();
    while (puts.size() < volume.members().size()) {
      int index = puts.size();
      puts.add(new FutureTask<>(() -> put(volume, index, call, patienceNanos), true));
    }
    for (Runnable put : puts.subList(1, puts.size())) {
      Thread.ofVirtual().name("millrace-put").start(put);
    }
    puts.getFirst().run();
    List<MemberFailure> failures = new ArrayList<>();
    for (int i = 0; i < puts.size(); i++) {
      NodeId member = volume.members().get(i);
      Waiting.forEnd(puts.get(i))
          .ifPresent(thrown ->
              failures.add(
                  new MemberFailure(
                      member, nodes.reach(member) != Reach.SELF, MemberFailure.reason(thrown))));
    }
    return failures;
  }

  private void put(Volume volume, int index, Put call, long leastNanos) {
    NodeId member = volume.members().get(index);
    long startNanos = Clock.system().paced().nanoTime();
    RecentMaximum recent =
        slowest.computeIfAbsent(member, _ -> new RecentMaximum(RECENT, startNanos));
    long observedNanos = Math.min(SLOWDOWN * recent.nanos(startNanos), LONGEST_PATIENCE_NANOS);
    call.to(
        index,
        nodes.chunks(member),
        nodes.context(member, volume.epoch(), Math.max(leastNanos, observedNanos)));
    long endNanos = Clock.system().paced().nanoTime();
    recent.add(endNanos, endNanos - startNanos);
  }

  /// Frees chunks of any volumes that no one names.
  void free(VolumeRows rows, List<ChunkId> all) {
    all.stream()
        .collect(Collectors.groupingBy(ChunkId::volume))
        .forEach((volume, chunks) -> free(rows.volume(volume), chunks));
  }

  /// Frees chunks that no one names. It does not wait for other nodes. What stays is swept later.
  void free(Volume volume, List<ChunkId> chunks) {
    for (NodeId member : volume.members()) {
      switch (nodes.reach(member)) {
        case SELF -> delete(member, volume, chunks);
        case OWN_DISKS, SAME_MACHINE, NETWORK ->
            Thread.ofVirtual().name("millrace-free").start(() -> delete(member, volume, chunks));
        case SILENT -> {}
      }
    }
  }

  private void delete(NodeId member, Volume volume, List<ChunkId> chunks) {
    try {
      for (ChunkId chunk : chunks) {
        nodes
            .chunks(member)
            .delete(
                nodes.context(member, volume.epoch(), DELETE_NANOS),
                chunk.in(volume.storedAs(member)));
      }
    } catch (MillraceException e) {
      LOG.info(
          "event=chunks-left volume={} node={} reason=\"{}\"", volume.id(), member, e.getMessage());
    }
  }
}
