package dev.millrace.cluster.volume;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.net.Catalog;
import dev.millrace.wire.volume.ChunkSet;
import dev.millrace.wire.volume.Inventory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares what nodes hold with what the catalog names, for each volume in which something may
/// have changed. Not thread-safe.
final class Census {
  private static final Logger LOG = LoggerFactory.getLogger(Census.class);
  private static final Duration AT_LEAST_EVERY = Duration.ofDays(1);

  private final Catalog catalog;
  private final VolumeBook book;
  private final Fleet fleet;
  private final OrphanAges orphans;
  private final Clock clock;

  Census(Catalog catalog, VolumeBook book, Fleet fleet, OrphanAges orphans, Clock clock) {
    this.catalog = catalog;
    this.book = book;
    this.fleet = fleet;
    this.orphans = orphans;
    this.clock = clock;
  }

  /// Counts the volumes that are due.
  void step() {
    Sites sites = fleet.sites();
    for (VolumeFacts facts : book.all()) {
      List<Site> holders = sites.holders(facts.row());
      if (!book.isClaimed(facts.id())
          && holders.stream().allMatch(Site::ready)
          && isDue(facts, holders)
          && !Thread.currentThread().isInterrupted()) {
        count(facts, holders);
        sites = fleet.sites();
      }
    }
  }

  private boolean isDue(VolumeFacts facts, List<Site> holders) {
    Count count = facts.count().orElse(null);
    return count == null
        || count.epoch() != facts.row().epoch()
        || count.fingerprint() != facts.demand().fingerprint()
        || count.copies().size() != holders.size()
        || clock.nanoTime() - count.takenNanos() >= AT_LEAST_EVERY.toNanos()
        || !holders.stream()
            .allMatch(site ->
                facts
                    .copy(site)
                    .filter(copy -> unchanged(copy.holding(), site.holding(facts.row())))
                    .isPresent());
  }

  /// Whether a copy is as it was, apart from the writes to an open volume.
  private static boolean unchanged(
      Optional<Inventory.Holding> then, Optional<Inventory.Holding> now) {
    if (then.isEmpty() || now.isEmpty() || !now.get().epoch().open()) {
      return then.equals(now);
    }
    return then.get().damaged() == now.get().damaged() && then.get().chunks() <= now.get().chunks();
  }

  private void count(VolumeFacts facts, List<Site> holders) {
    try {
      Survey survey = Survey.take(facts.row(), holders, catalog, fleet);
      Count count =
          survey.count(facts.row(), holders, facts.demand().fingerprint(), clock.nanoTime());
      book.counted(facts.id(), count);
      ChunkSet stored =
          holders.stream()
              .flatMap(site -> site.holding(facts.row()).stream())
              .map(Inventory.Holding::someDamaged)
              .reduce(survey.atAny(facts.row().members()), ChunkSet::plus);
      orphans.sighted(facts.id(), stored.minus(survey.named()));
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
    } catch (MillraceException e) {
      LOG.info("event=census-failed volume={} reason=\"{}\"", facts.id(), e.getMessage());
    }
  }
}
