package dev.millrace.node;

import dev.millrace.base.IdSource;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.home.Home;
import dev.millrace.home.NodeClock;
import dev.millrace.home.config.NodeConfig;
import dev.millrace.net.duty.Duties;
import dev.millrace.node.cluster.Listeners;
import java.security.SecureRandom;

/// What all roles of a cluster's node are made from.
record NodeContext(
    Home home,
    NodeConfig config,
    Listeners listeners,
    IdSource ids,
    SecureRandom random,
    NodeClock clock,
    Duties duties) {
  /// Whether chunks travel under TLS.
  boolean dataTls() {
    return config.cluster().dataTls().orElseGet(listeners::isPublic);
  }

  CatalogConfig catalog() {
    return CatalogConfig.embedded(home.catalog(), home.node(), clock, ids)
        .notifying(duties.catalogWakeups()::signal);
  }
}
