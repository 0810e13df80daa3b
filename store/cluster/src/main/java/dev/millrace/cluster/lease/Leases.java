package dev.millrace.cluster.lease;

import dev.millrace.base.Clock;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.cluster.Lease;
import dev.millrace.net.Catalog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft leader's table of named leases, for one term. A change of holder goes through the Raft
/// log and increases the lease's *epoch*, while renewals are kept only in memory. Not thread-safe.
/// Between receiving a request and responding to it, the caller must confirm that it is still the
/// leader, so that a deposed leader can't renew anything.
///
/// A previous leader may have renewed a lease just before this term began, so each lease counts as
/// renewed at the moment it is read from the catalog.
final class Leases {
  private static final Logger LOG = LoggerFactory.getLogger(Leases.class);

  /// A lease and the time of its last renewal.
  ///
  /// @param recorded false if the command that records the lease failed. The command may still be
  ///   executed, so its epoch is used up, and the next grant must go through the log
  private record Held(Lease lease, long renewedNanos, boolean recorded) {}

  private final Catalog catalog;
  private final Clock clock;
  private final Map<String, Held> held = new HashMap<>();

  Leases(Catalog catalog, Clock clock) {
    this.catalog = catalog;
    this.clock = clock.paced();
    catalog.query(new CatalogQuery.ListLeases()).forEach(lease -> markRenewed(lease, true));
  }

  Optional<Lease> find(String name) {
    return Optional.ofNullable(held.get(name)).map(Held::lease);
  }

  /// Whether the lease has a holder who renewed it in time.
  boolean inForce(String name) {
    return inForce(name, Duration.ZERO);
  }

  /// Whether the lease has a holder whose renewal is at most `grace` late.
  boolean inForce(String name, Duration grace) {
    Held current = held.get(name);
    return current != null
        && current.lease().holder().isPresent()
        && clock.nanoTime() - current.renewedNanos()
            < current.lease().length().plus(grace).toNanos();
  }

  /// Renews the lease if `holder` already holds it, or grants it with a new epoch if it isn't in
  /// force.
  ///
  /// @return the lease, or empty if it is in force for another holder
  Optional<Lease> acquire(String name, String holder, Duration length) {
    Held current = held.get(name);
    if (current != null && inForce(name)) {
      return current.lease().isHeldBy(holder) ? Optional.of(renew(name)) : Optional.empty();
    }
    return Optional.of(assign(name, Optional.of(holder), length));
  }

  /// Renews an existing lease for its holder, even if it has lapsed.
  Lease renew(String name) {
    Held current = Objects.requireNonNull(held.get(name));
    if (!current.recorded()) {
      return assign(name, current.lease().holder(), current.lease().length());
    }
    markRenewed(current.lease(), true);
    return current.lease();
  }

  /// Changes the holder immediately. The current holder must already have stopped the work that the
  /// lease protects.
  Lease assign(String name, Optional<String> holder, Duration length) {
    return assign(name, holder, length, 0);
  }

  /// Changes the holder at once, with an epoch that is greater than `epochFloor`.
  Lease assign(String name, Optional<String> holder, Duration length, long epochFloor) {
    long last = Math.max(epochFloor, find(name).map(Lease::epoch).orElse(0L));
    Lease lease = new Lease(name, last + 1, holder, length);
    markRenewed(lease, false);
    catalog.execute(new CatalogCommand.SetLease(lease));
    markRenewed(lease, true);
    LOG.info("event=lease-set name={} epoch={} holder={}", name, lease.epoch(), holder.orElse("-"));
    return lease;
  }

  private void markRenewed(Lease lease, boolean recorded) {
    held.put(lease.name(), new Held(lease, clock.nanoTime(), recorded));
  }
}
