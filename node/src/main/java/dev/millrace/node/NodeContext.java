package dev.millrace.node;

import dev.millrace.base.IdSource;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.home.Home;
import dev.millrace.home.NodeClock;
import dev.millrace.home.config.NodeConfig;
import dev.millrace.net.duty.Duties;
import dev.millrace.node.cluster.Listeners;
import java.security.SecureRandom;

/// The dependencies that all roles of a cluster node share.
record NodeContext(
    Home home,
    NodeConfig config,
    Listeners listeners,
    IdSource ids,
    SecureRandom random,
    NodeClock clock,
    Duties duties) {
  /// Returns whether chunks are transferred over TLS. By default they are if the node's address is
  /// public.
  boolean dataTls() {
    return config.cluster().dataTls().orElseGet(listeners::isPublic);
  }

  CatalogConfig catalog() {
    return CatalogConfig.embedded(home.catalog(), home.node(), clock, ids)
        .withListener(duties.catalogWakeups()::signal);
  }
}
