package dev.millrace.zeromq;

import dev.millrace.base.Bytes;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.net.Catalog;
import dev.millrace.net.ClusterView;
import dev.millrace.wire.member.MapVersion;
import dev.millrace.wire.member.Registry;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A gateway's cache of the cluster's client keys, which are the credentials of programs that use
/// the ZeroMQ protocol. The keys are stored in the cluster's registry in the catalog. Every change
/// to the registry produces a new version of the cluster map, so the catalog is queried only when
/// the map has changed. Thread-safe.
public final class KnownClients {

  private record Known(MapVersion map, Map<Bytes, ClientKey> keys) {}

  private final ClusterView view;
  private final Catalog catalog;
  private volatile Known cached = new Known(new MapVersion(0, 0), Map.of());

  /// Creates an empty cache, which `refresh` fills.
  public KnownClients(ClusterView view, Catalog catalog) {
    this.view = view;
    this.catalog = catalog;
  }

  public Optional<ClientKey> findByPublicKey(Bytes publicKey) {
    return Optional.ofNullable(cached.keys().get(publicKey));
  }

  /// Reads the keys again if the cluster map has changed. Only one thread at a time may call it.
  /// When the catalog fails, the keys stay as they were.
  public void refresh() {
    MapVersion map = MapVersion.of(view.map());
    if (map.equals(cached.map())) {
      return;
    }
    Registry registry =
        Registry.CODEC.read(catalog.query(new CatalogQuery.GetRegistry()).content().toArray());
    cached =
        new Known(
            map,
            registry.clients().stream()
                .collect(Collectors.toUnmodifiableMap(ClientKey::publicKey, key -> key)));
  }
}
