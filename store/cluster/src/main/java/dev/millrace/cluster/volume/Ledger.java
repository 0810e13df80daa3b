package dev.millrace.cluster.volume;

import dev.millrace.base.Clock;
import dev.millrace.base.Limits;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.NodeId;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.UploadPart;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.Pages;
import dev.millrace.net.Term;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the redundancy ledger: reads all versions, page by page, whenever they or their copies
/// have changed. Thread-safe.
final class Ledger {
  /// While only versions change, the pause after a count is this many times as long as the count.
  private static final int PAUSE_FACTOR = 30;

  private static final Duration LEAST_PAUSE = Duration.ofSeconds(3);

  /// A count that takes less than this is made when a person asks for the figures.
  private static final Duration QUICK = Duration.ofSeconds(1);

  /// What the ledger says.
  ///
  /// @param counting whether copies are not verified yet, or have changed since they were counted
  record Reading(Tally.Result figures, boolean counting, long countedMillis) {}

  /// All that the figures depend on, except the versions.
  ///
  /// @param flawed the volumes that are not known to have all their copies
  private record Basis(
      int domains,
      int masterDomains,
      List<NodeId> silent,
      Map<BucketName, StoragePolicy> policies,
      List<Flaw> flawed) {}

  /// @param lacking for each member that is not lost; absent when that is not known
  private record Flaw(VolumeId volume, Map<NodeId, Optional<Integer>> lacking, boolean settled) {}

  private record Last(
      Basis basis,
      long index,
      Tally.Result figures,
      long endMillis,
      long endNanos,
      Duration took) {}

  private record Policies(long index, Map<BucketName, StoragePolicy> byBucket) {}

  private final Term term;
  private final VolumeBook book;
  private final Fleet fleet;
  private final IntSupplier masterDomains;
  private final Clock clock;
  private final ReentrantLock counting = new ReentrantLock();
  private volatile @Nullable Last last;
  private volatile @Nullable Policies policies;

  Ledger(Term term, VolumeBook book, Fleet fleet, IntSupplier masterDomains, Clock clock) {
    this.term = term;
    this.book = book;
    this.fleet = fleet;
    this.masterDomains = masterDomains;
    this.clock = clock;
  }

  /// Counts when it is due.
  void step() {
    Last known = last;
    long idleNanos = known == null ? 0 : clock.nanoTime() - known.endNanos();
    if (known == null || idleNanos >= known.took().toNanos()) {
      refresh(
          known == null
              || idleNanos >= LEAST_PAUSE.plus(known.took().multipliedBy(PAUSE_FACTOR)).toNanos());
    }
  }

  Reading read() {
    Last known = last;
    if (known == null) {
      return new Reading(Tally.Result.NOTHING, true, 0);
    }
    if (known.took().compareTo(QUICK) < 0) {
      known = refresh(true);
    }
    return new Reading(
        known.figures(),
        known.figures().unknown() || !known.basis().equals(basis(fleet.sites())),
        known.endMillis());
  }

  /// @param forVersions whether a change of the versions alone is a reason to count
  private Last refresh(boolean forVersions) {
    counting.lock();
    try {
      Last known = last;
      // A copy may have been unknown for just a moment, in the middle of the count.
      if (known == null
          || (forVersions && (known.index() != term.appliedIndex() || known.figures().unknown()))
          || !known.basis().equals(basis(fleet.sites()))) {
        known = count();
        last = known;
      }
      return known;
    } finally {
      counting.unlock();
    }
  }

  private Last count() {
    long startNanos = clock.nanoTime();
    long index = term.appliedIndex();
    book.reload();
    Sites sites = fleet.sites();
    Basis basis = basis(sites);
    List<VolumeFacts> before = book.all();
    Tally tally = new Tally(sites, basis.masterDomains(), book::find);
    Optional<ObjectRef> after = Optional.empty();
    do {
      // Every master key is older than the last possible one, so these are all versions.
      Page<StoredVersion> page =
          term.catalog()
              .query(
                  new CatalogQuery.VersionsToRewrap(Integer.MAX_VALUE, after, Limits.PAGE_ENTRIES));
      for (StoredVersion version : page.entries()) {
        StoragePolicy policy = basis.policies().get(UploadPart.policyBucket(version));
        if (policy != null) {
          tally.add(version, policy);
        }
      }
      after = page.last() ? Optional.empty() : Optional.of(ObjectRef.of(page.entries().getLast()));
    } while (after.isPresent());
    Set<StoragePolicy> inUse = Set.copyOf(basis.policies().values());
    if (basis.policies().equals(policies())) {
      before.forEach(facts -> book.demanded(facts.id(), tally.demand(facts, inUse)));
    }
    long now = clock.nanoTime();
    return new Last(
        basis,
        index,
        tally.result(),
        clock.currentMillis(),
        now,
        Duration.ofNanos(now - startNanos));
  }

  private Basis basis(Sites sites) {
    List<Flaw> flawed = new ArrayList<>();
    for (VolumeFacts facts : book.all()) {
      List<Site> present =
          sites.members(facts.row()).stream().filter(site -> !site.lost()).toList();
      Map<NodeId, Optional<Integer>> lacking = new HashMap<>();
      present.forEach(
          site -> lacking.put(site.id(), facts.verified(site).map(Count.Copy::lacking)));
      StoragePolicy policy = facts.demanded(sites);
      boolean changing =
          !policy.equals(facts.row().policy()) || facts.conversion(sites).isPresent();
      if (changing
          || sites.copies(policy, present) < sites.target(policy)
          || !lacking.values().stream().allMatch(Optional.of(0)::equals)) {
        flawed.add(
            new Flaw(
                facts.id(),
                lacking,
                changing
                    && facts
                        .count()
                        .filter(count -> count.settled() && count.epoch() == facts.row().epoch())
                        .isPresent()));
      }
    }
    return new Basis(
        sites.domains(),
        masterDomains.getAsInt(),
        Sites.ids(sites.where(site -> !site.lost() && site.inventory().isEmpty())),
        policies(),
        flawed);
  }

  /// The policy of each bucket. An idle catalog is not asked again.
  private Map<BucketName, StoragePolicy> policies() {
    Policies known = policies;
    long index = term.appliedIndex();
    if (known == null || known.index() != index) {
      known =
          new Policies(
              index,
              Pages.all(term.catalog(), CatalogQuery.ListBuckets::new, Bucket::name).stream()
                  .collect(Collectors.toMap(Bucket::name, Bucket::policy)));
      policies = known;
    }
    return known.byBucket();
  }
}
