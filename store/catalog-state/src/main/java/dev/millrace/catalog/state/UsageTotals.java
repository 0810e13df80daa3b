package dev.millrace.catalog.state;

import dev.millrace.model.quota.Quota;
import dev.millrace.model.quota.QuotaScope;
import dev.millrace.model.quota.StorageUse;
import dev.millrace.wire.catalog.QuotaRecords;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Caches the usage totals and quotas of scopes (buckets and accounts) during one log entry. Each
/// is read once, and each changed total is written once, however many writes the entry contains.
final class UsageTotals {
  private final Overlay tables;
  private final QuotaRecords stored;
  private final Map<QuotaScope, StorageUse> totals = new HashMap<>();
  private final Map<QuotaScope, Quota> quotas = new HashMap<>();

  UsageTotals(Overlay tables) {
    this.tables = tables;
    this.stored = new QuotaRecords(get -> RecordRows.get(tables, get));
  }

  /// Adds a change to a scope's total. If the scope is a bucket whose quota lists the account that
  /// created it, the change is added to that account's total too.
  void add(QuotaScope scope, StorageUse change) {
    totals.put(scope, use(scope).plus(change));
    quota(scope)
        .creatorScope()
        .ifPresent(creator -> totals.put(creator, use(creator).plus(change)));
  }

  /// Whether a scope, or the account that created it, has a limit.
  boolean isLimited(QuotaScope scope) {
    return quota(scope).hasLimits()
        || quota(scope).creatorScope().filter(creator -> quota(creator).hasLimits()).isPresent();
  }

  /// Sums these charges for each scope, and fails with QUOTA_EXCEEDED if a scope's quota doesn't
  /// allow its sum (see [Quota#require]).
  void requireWithinQuotas(List<UsageCharges.Charge> charges) {
    Map<QuotaScope, StorageUse> sums = new LinkedHashMap<>();
    for (UsageCharges.Charge charge : charges) {
      sums.merge(charge.scope(), charge.change(), StorageUse::plus);
      quota(charge.scope())
          .creatorScope()
          .ifPresent(creator -> sums.merge(creator, charge.change(), StorageUse::plus));
    }
    sums.forEach((scope, sum) -> quota(scope).require(scope, use(scope), sum));
  }

  /// Changes a scope's quota, and moves its total to the account that the new quota lists as its
  /// creator. Call this before the quota's record changes.
  void changeQuota(QuotaScope scope, Quota next) {
    StorageUse use = use(scope);
    // `add` also updates the creator's total. Subtracting under the old quota and adding under the
    // new one therefore moves the usage between creators, and leaves the scope's own total as is.
    add(scope, use.negated());
    quotas.put(scope, next);
    add(scope, use);
  }

  StorageUse use(QuotaScope scope) {
    return totals.computeIfAbsent(scope, stored::use);
  }

  private Quota quota(QuotaScope scope) {
    return quotas.computeIfAbsent(scope, stored::quota);
  }

  void write() {
    totals.forEach((scope, use) ->
        RecordRows.writeWithoutRevision(
            tables,
            QuotaRecords.USAGE,
            scope.key(),
            use.equals(StorageUse.NONE) ? Optional.empty() : Optional.of(QuotaRecords.write(use))));
  }
}
