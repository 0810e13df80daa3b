package dev.millrace.balancer.schedule;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.net.Pages;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the volume map for all jobs, about once a second while any runs. Thread-safe.
final class VolumeWatch {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeWatch.class);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Catalog catalog;
  private final Clock clock;
  private final AtomicLong askedNanos;
  private volatile VolumeSites sites = VolumeSites.NONE;

  VolumeWatch(Catalog catalog, Clock clock) {
    this.catalog = catalog;
    this.clock = clock;
    this.askedNanos = new AtomicLong(clock.nanoTime() - FRESH_NANOS);
  }

  /// The map, or the previous one when the catalog doesn't answer.
  ///
  /// @param needed volumes for which even a fresh map is read again if it lacks them
  VolumeSites read(Collection<VolumeId> needed) {
    long now = clock.nanoTime();
    long asked = askedNanos.get();
    if ((now - asked >= FRESH_NANOS && askedNanos.compareAndSet(asked, now))
        || !sites.knows(needed)) {
      try {
        sites = new VolumeSites(Pages.all(catalog, CatalogQuery.ListVolumes::new, Volume::id));
      } catch (MillraceException e) {
        LOG.debug("event=volume-map-kept reason=\"{}\"", e.getMessage());
      }
    }
    return sites;
  }
}
