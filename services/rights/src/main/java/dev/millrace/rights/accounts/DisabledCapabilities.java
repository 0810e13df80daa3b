package dev.millrace.rights.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Capability;
import dev.millrace.client.operation.AccessOperations;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.net.ExpiringCache;
import dev.millrace.records.Handlers;
import dev.millrace.records.Kind;
import dev.millrace.records.Records;
import dev.millrace.records.Row;
import dev.millrace.records.audit.Audit;
import dev.millrace.wire.FeatureFormat;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Stores which capabilities, such as creating buckets or granting public access, administrators
/// have disabled for one account or for everyone. Thread-safe.
public final class DisabledCapabilities {
  /// The disabled capabilities, keyed by account id or by [#ALL].
  record Stored(Set<Capability> capabilities) {
    Stored {
      capabilities = Collections.unmodifiableSet(new TreeSet<>(capabilities));
    }
  }

  static final Kind<Stored> KIND =
      new Kind<>("withheld", Stored.class, Kind.Access.ACCOUNTS).sinceFormat(FeatureFormat.INDEXES);

  private static final String ALL = "all";

  private final Records records;
  private final AccountLookup accountLookup;
  private final Audit audit;
  private final ExpiringCache<String, Set<Capability>> cache;

  DisabledCapabilities(Accounts.Parts parts, AccountLookup accountLookup) {
    this.records = parts.records();
    this.accountLookup = accountLookup;
    this.audit = parts.audit();
    this.cache = new ExpiringCache<>(parts.clock());
  }

  /// Returns the change that disables the S3 capabilities for a new account.
  public static RecordChange disableS3Capabilities(String accountId) {
    return KIND.put(accountId, new Stored(Capability.ofS3()));
  }

  void addTo(Handlers handlers) {
    handlers.add(AccessOperations.WITHHELD, (_, request) -> view(request.user()));
    handlers.add(AccessOperations.WITHHOLD, this::change);
  }

  /// Whether public access is disabled, even where a policy or an ACL grants it. The result is at
  /// most a second old.
  public boolean isPublicAccessDisabled() {
    return cache.get(ALL, this::read).contains(Capability.PUBLIC);
  }

  /// Whether a capability is disabled for a caller. For administrators, only the store-wide ban on
  /// public access applies (see [#isPublicAccessDisabled]).
  public boolean isDisabledFor(Caller caller, Capability capability) {
    return caller.administrator()
        ? capability == Capability.PUBLIC && isPublicAccessDisabled()
        : cache.get(ALL, this::read).contains(capability)
            || cache.get(caller.id(), this::read).contains(capability);
  }

  /// Returns the ACCESS_DENIED error for a caller whose capability is disabled.
  public static MillraceException refusal(Capability capability) {
    String what =
        switch (capability) {
          case BUCKETS -> "creating buckets";
          case OWNING -> "setting policies, ACLs, locks and the settings of buckets";
          case PUBLIC -> "public access";
          case DESTROY -> "destroying versions";
        };
    return new MillraceException(
        ErrorCode.ACCESS_DENIED,
        "%s: it has been disabled: an administrator can run 'millrace access --allow %s', with --user if it is withheld only from this account"
            .formatted(what, capability.word()));
  }

  private Set<Capability> read(String key) {
    return records.get(KIND, key).map(row -> row.value().capabilities()).orElse(Set.of());
  }

  private AccessOperations.Withheld view(Optional<String> user) {
    return new AccessOperations.Withheld(
        read(ALL), user.map(name -> read(accountLookup.account(name).key())).orElse(Set.of()));
  }

  private AccessOperations.Withheld change(Caller caller, AccessOperations.Withhold request) {
    String key = request.user().map(name -> accountLookup.account(name).key()).orElse(ALL);
    return Records.retrying(() -> {
      Row<Stored> row = records.get(KIND, key).orElse(new Row<>(key, 0, new Stored(Set.of())));
      Set<Capability> next = new TreeSet<>(row.value().capabilities());
      next.removeAll(request.allow());
      next.addAll(request.withhold());
      if (next.contains(Capability.DESTROY)) {
        records.requireFormat(FeatureFormat.MOVES);
      }
      records.change(
          KIND.replace(row, new Stored(next)),
          audit.entryAsChange(
              caller,
              "set-withheld",
              request.user().orElse("(all)") + " " + next.stream().map(Capability::word).toList()));
      cache.clear();
      return view(request.user());
    });
  }
}
