package dev.millrace.service.accounts;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;
import dev.millrace.client.s3.S3Access;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.net.Catalog;
import dev.millrace.service.audit.Audit;
import dev.millrace.service.records.Exports;
import dev.millrace.service.records.FreshCache;
import dev.millrace.service.records.Handlers;
import dev.millrace.service.records.Kind;
import dev.millrace.service.records.Records;
import dev.millrace.service.records.Row;
import dev.millrace.wire.seal.MasterKeys;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Accounts and their operations. It says who has a token or an access key, and keeps each answer
/// for a second, so that a change at any gateway takes effect here within that time. Thread-safe.
public final class Accounts {
  /// What accounts are built on.
  ///
  /// @param createBucket with the default policy, and without a check of rights
  public record Parts(
      Catalog catalog,
      Records records,
      Function<BucketName, Bucket> createBucket,
      Audit audit,
      Passwords passwords,
      Throttle throttle,
      MasterKeys keys,
      Clock clock,
      SecureRandom random) {
    /// A secret that is the same at all gateways, and is not in the catalog.
    Supplier<Bytes> secret() {
      return keys::apiToken;
    }
  }

  private record Shown(String token, boolean confidential) {}

  private final Directory directory;
  private final Credentials credentials;
  private final AccessKeys accessKeys;
  private final Users users;
  private final TemporaryKeys temporaryKeys;
  private final Withheld withheld;
  private final PolicyRules policies;
  private final FreshCache<Shown, Caller> byToken;
  private final FreshCache<String, S3Access.Key> byAccessKey;

  /// @param s3Endpoint the URL that is shown with access keys
  public Accounts(
      Parts parts,
      Handlers handlers,
      Exports exports,
      Supplier<String> s3Endpoint,
      PolicyRules policies) {
    this.policies = policies;
    this.byToken = new FreshCache<>(parts.clock());
    this.byAccessKey = new FreshCache<>(parts.clock());
    this.directory = new Directory(parts.records(), parts.catalog());
    var limits = new KeyLimits(parts.catalog(), parts.records());
    this.credentials =
        new Credentials(
            parts.records(), directory, limits, parts.audit(), parts.clock(), parts.random());
    this.accessKeys = new AccessKeys(parts, directory, limits, policies);
    this.temporaryKeys = new TemporaryKeys(parts, directory);
    this.withheld = new Withheld(parts, directory);
    this.users = new Users(parts, directory, credentials);
    var signIn = new SignIn(parts, directory, credentials, users);
    credentials.addTo(handlers, exports);
    withheld.addTo(handlers);
    accessKeys.addTo(handlers, exports, s3Endpoint);
    users.addTo(handlers, exports);
    signIn.addTo(handlers);
    new Groups(parts.records(), directory, parts.audit()).addTo(handlers, exports);
    new FirstRun(parts, directory, users, signIn).addTo(handlers);
  }

  public static List<Kind<?>> kinds() {
    return List.of(
        Account.KIND,
        Account.Name.KIND,
        StoredGroup.KIND,
        Credentials.KIND,
        StoredKey.LASTING,
        StoredKey.TEMPORARY,
        Withheld.KIND,
        FirstRun.KIND);
  }

  /// As [dev.millrace.client.Access#authenticate].
  public Caller authenticate(String token, String address) {
    return byToken.get(new Shown(token, false), this::withToken).from(address);
  }

  /// As [dev.millrace.client.Access#authenticateConfidential].
  public Caller authenticateConfidential(String token, String address) {
    return byToken.get(new Shown(token, true), this::withToken).from(address);
  }

  private Caller withToken(Shown shown) {
    return credentials
        .caller(shown.token)
        .map(caller -> policies.outsideS3(caller, shown.confidential))
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.UNAUTHENTICATED,
                "request: no token or a wrong one, or the session has ended: sign in again, or run 'millrace login', or send"
                    + " 'Authorization: Bearer' with a personal token or the token from the node's home;"
                    + " in a cluster, copy the file 'token' again after 'millrace key rotate'"));
  }

  /// As [S3Access#key].
  public S3Access.Key accessKey(String id, String address) {
    S3Access.Key key = byAccessKey.get(id, accessKeys::find);
    return new S3Access.Key(key.caller().from(address), key.secret(), key.sessionToken());
  }

  /// Makes a temporary access key for the caller's account.
  ///
  /// @param parent the access key that asks; absent for a web token
  public S3Access.TemporaryKey temporaryKey(
      Caller caller, Optional<String> parent, S3Access.Session session) {
    session.policy().ifPresent(policies::checkOfKey);
    return temporaryKeys.issue(caller, parent, session);
  }

  public Withheld withheld() {
    return withheld;
  }

  /// The caller that an account is at present. Empty when it is disabled or removed.
  ///
  /// @param id [Caller#id], which may be that of [Caller#HOME]
  public Optional<Caller> caller(String id) {
    return id.equals(Caller.HOME.id())
        ? Optional.of(Caller.HOME)
        : directory.caller(id, "").map(caller -> policies.outsideS3(caller, false));
  }

  /// The caller of an access key with the rights that it has at this moment.
  public Caller latestWithAccessKey(Caller caller) {
    Caller latest = byAccessKey.reload(caller.credential(), accessKeys::find).caller();
    if (!latest.id().equals(caller.id())) {
      throw AccessKeys.unknown();
    }
    return latest.from(caller.address());
  }

  /// The id of the account with this name, also when it is disabled.
  public Optional<String> idOf(String name) {
    return directory.find(name).map(Row::key);
  }

  /// Gives the caller all rights on a bucket that it has just made.
  public void grantAll(Caller caller, Bucket bucket) {
    var _ = users.grantAll(caller, caller.name(), bucket);
    changed();
  }

  /// Forgets the cached callers, so that a change at this gateway takes effect here at once.
  public void changed() {
    byToken.clear();
    byAccessKey.clear();
  }
}
