package dev.millrace.content;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.cluster.OpenVolumes;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.ClusterMap;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.BufferPool;
import dev.millrace.net.Catalog;
import dev.millrace.net.ClusterView;
import dev.millrace.net.Registration;
import dev.millrace.net.Term;
import dev.millrace.net.VolumeLeases;
import dev.millrace.net.VolumeService;
import dev.millrace.net.storage.ChunkRoutes;
import dev.millrace.net.storage.ClusterStorageNodes;
import dev.millrace.net.storage.LeaseDuty;
import dev.millrace.testkit.LoopbackCluster;
import dev.millrace.testkit.MemoryCatalog;
import dev.millrace.testkit.MemoryChunks;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A leading master, a gateway and storage nodes that talk over real data ports. Chunks and the
/// catalog are in memory.
final class ChunkCluster implements AutoCloseable {
  private static final Bytes SECRET = Bytes.copyOf(new byte[32]);

  /// A storage node.
  record Store(
      LoopbackCluster.Node node, MemoryChunks chunks, ChunkRoutes routes, BufferPool pool) {
    NodeId id() {
      return node.id();
    }
  }

  private record FixedTerm(long lineage, long number, Catalog catalog, long appliedIndex)
      implements Term {
    @Override
    public void confirm() {}
  }

  final LoopbackCluster network = new LoopbackCluster();
  final MemoryCatalog catalog = new MemoryCatalog(Clock.system());
  final LoopbackCluster.Node master = network.start(101, Role.MASTER);
  final LoopbackCluster.Node gateway = network.start(102, Role.GATEWAY);
  final List<Store> stores = new ArrayList<>();
  final ClusterStorageNodes nodes = nodesOf(gateway);
  final VolumeLeases volumes;

  /// Added to the leader's time as the storage nodes know it.
  volatile long laterMillis;

  private Registration duty = () -> {};

  /// @param tls whether the storage nodes insist on it
  ChunkCluster(int count, boolean tls) {
    network.members().lead(master.id());
    for (int number = 1; number <= count; number++) {
      LoopbackCluster.Node node = network.start(number, Role.STORAGE);
      MemoryChunks chunks = new MemoryChunks(node.id(), nodes, 1);
      BufferPool pool = new BufferPool(BufferPool.MIN_BUDGET_BYTES);
      ChunkRoutes routes =
          new ChunkRoutes(chunks, new LaterView(node.view()), node.peers(), tls, pool);
      node.port().serveChunks(routes);
      stores.add(new Store(node, chunks, routes, pool));
    }
    volumes =
        new OpenVolumes(
            catalog,
            stores.stream().<VolumeService>map(Store::chunks).toList(),
            new SecureRandom());
    lead(1, volumes);
  }

  static ClusterStorageNodes nodesOf(LoopbackCluster.Node node) {
    return new ClusterStorageNodes(
        node.view(), node.peers(), node.links(), Optional.empty(), false);
  }

  /// Begins another term.
  void lead(long lineage, VolumeLeases leases) {
    duty.close();
    duty =
        new LeaseDuty(new FixedTerm(lineage, 1, catalog, 0), leases, SECRET, master.procedures());
  }

  private final class LaterView implements ClusterView {
    private final ClusterView view;

    LaterView(ClusterView view) {
      this.view = view;
    }

    @Override
    public NodeId self() {
      return view.self();
    }

    @Override
    public ClusterMap map() {
      return view.map();
    }

    @Override
    public long leaderMillis() {
      return view.leaderMillis() + laterMillis;
    }

    @Override
    public Registration onChange(Runnable listener) {
      return view.onChange(listener);
    }
  }

  @Override
  public void close() {
    nodes.close();
    stores.forEach(store -> store.routes().close());
    network.close();
  }
}
