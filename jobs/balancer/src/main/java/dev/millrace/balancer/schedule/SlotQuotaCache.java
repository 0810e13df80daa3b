package dev.millrace.balancer.schedule;

import dev.millrace.base.Clock;
import dev.millrace.base.Failures;
import dev.millrace.model.Job;
import dev.millrace.model.JobOwner;
import dev.millrace.net.Catalog;
import dev.millrace.wire.catalog.QuotaRecords;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Looks up the quota on task slots of a job's owner, and caches it for a second. Thread-safe.
final class SlotQuotaCache {
  private static final long CACHE_NANOS = 1_000_000_000L;

  private record Known(Optional<Integer> slots, long readNanos) {}

  private final QuotaRecords records;
  private final Clock clock;
  private final Map<String, Known> accounts = new ConcurrentHashMap<>();

  SlotQuotaCache(Catalog catalog, Clock clock) {
    this.records = new QuotaRecords(catalog::query);
    this.clock = clock;
  }

  /// Returns the slot limit of a job's account, if it has one. While the catalog is unreachable,
  /// the last known value is used, or 1 if there is none.
  Optional<Integer> slotLimit(Job job) {
    return job.spec()
        .owner()
        .map(JobOwner::id)
        .flatMap(account -> {
          Known cached = accounts.get(account);
          if (cached == null || clock.nanoTime() - cached.readNanos >= CACHE_NANOS) {
            cached =
                new Known(
                    read(account, cached == null ? Optional.of(1) : cached.slots),
                    clock.nanoTime());
            accounts.put(account, cached);
          }
          return cached.slots;
        });
  }

  private Optional<Integer> read(String account, Optional<Integer> fallback) {
    return Failures.emptyOnFailure(() -> records.slots(account)).orElse(fallback);
  }
}
