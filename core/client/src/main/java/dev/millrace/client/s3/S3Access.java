package dev.millrace.client.s3;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.BucketRules;
import dev.millrace.client.Millrace;
import dev.millrace.client.ObjectStore;
import dev.millrace.client.access.Caller;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.VersionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Authenticates and authorizes requests to the S3 endpoint. An implementation is also called the
/// *guard*. Its decisions use cached data that is at most a second old. Changes made through the
/// same gateway (the node that serves the endpoint) take effect immediately. Thread-safe.
///
/// For each signed request, the endpoint looks up the access key with [#key] and verifies the
/// signature. It then calls [#permit], which returns a `Millrace` (the store's client API) that is
/// limited to the authorized action, and performs the action through it.
public interface S3Access {
  /// An access key and the caller that it identifies. `toString` omits the secret.
  ///
  /// @param sessionToken the token that requests signed with this key must carry; empty unless the
  ///   key is temporary
  record Key(Caller caller, String secret, String sessionToken) {
    public Key(Caller caller, String secret) {
      this(caller, secret, "");
    }

    @Override
    public String toString() {
      return "Key[" + caller.name() + "]";
    }
  }

  /// A request for a temporary key, as made through the AWS Security Token Service (STS) API.
  ///
  /// @param name the client's label for the session (`RoleSessionName`)
  /// @param life how long the key stays valid
  /// @param policy a JSON policy that narrows the account's permissions
  record Session(String name, Duration life, Optional<String> policy) {}

  /// A new temporary key. `toString` omits the secrets.
  record TemporaryKey(
      String user, String accessKey, String secret, String sessionToken, long expiresMillis) {
    @Override
    public String toString() {
      return "TemporaryKey[" + accessKey + "]";
    }
  }

  /// An action that a caller wants to perform in a bucket, and that must be authorized.
  ///
  /// @param key the object's key, the prefix of a listing, or otherwise empty
  /// @param version absent for the current version
  /// @param context returns the request's values for a policy condition key, given the key's
  ///   lower-case name, such as `aws:username`
  /// @param found the details of the object version, if the endpoint has already read them.
  ///   Otherwise, the guard looks the object up
  record Attempt(
      S3Action action,
      BucketName bucket,
      String key,
      Optional<VersionId> version,
      Function<String, List<String>> context,
      Optional<ObjectDetails> found) {
    public Attempt(
        S3Action action,
        BucketName bucket,
        String key,
        Optional<VersionId> version,
        Function<String, List<String>> context) {
      this(action, bucket, key, version, context, Optional.empty());
    }
  }

  /// Finds an access key. The endpoint must verify the request's signature with the returned secret
  /// before it trusts the returned caller.
  ///
  /// @param address the client's network address, which is recorded in the caller
  /// @throws dev.millrace.base.MillraceException UNAUTHENTICATED when the key is unknown, or its
  ///   account is disabled
  Key key(String accessKey, String address);

  /// Creates a temporary key for a caller that authenticated with an access key.
  ///
  /// @throws MillraceException ACCESS_DENIED if that key expires or is restricted, or
  ///   INVALID_ARGUMENT for an invalid policy
  default TemporaryKey temporaryKey(Caller caller, Session session) {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "STS: not served here: ask a gateway");
  }

  /// Creates a temporary key in exchange for a token from the identity provider.
  ///
  /// @throws MillraceException UNAUTHENTICATED for an invalid token, or INVALID_ARGUMENT for an
  ///   invalid policy
  default TemporaryKey temporaryKeyForWebToken(String token, String address, Session session) {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "STS: not served here: ask a gateway");
  }

  /// Returns the interface for bucket notifications and watches. Use it only for a caller whom
  /// [#permit] has authorized.
  default BucketEvents events() {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "events: not served here: ask a gateway");
  }

  /// Returns a predicate that says whether `listing` would show the caller a given key under its
  /// prefix. Fails with ACCESS_DENIED if the listing would be denied.
  default Predicate<String> listedKeys(Caller caller, Attempt listing) {
    return _ -> false;
  }

  /// Whether the ACL headers in this caller's requests to a bucket are ignored, for compatibility
  /// with MinIO. The bucket need not exist.
  default boolean ignoresAcls(Caller caller, BucketName bucket) {
    return false;
  }

  /// Whether a bucket's policy applies only to anonymous callers, as in MinIO.
  default boolean hasMinioDialect(BucketName bucket) {
    return false;
  }

  /// Whether deleting an object would leave nothing behind. For the key `a`, this means that the
  /// bucket keeps no old versions, and that no other key starts with `a/`.
  default boolean isPlainObject(BucketName bucket, String key) {
    return false;
  }

  /// Returns the `Millrace` instance that serves requests from MinIO's `mc admin` tool.
  ///
  /// @throws MillraceException ACCESS_DENIED unless the caller has an unrestricted administrator
  ///   key
  default Millrace administration(Caller caller) {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "mc admin: not served here: ask a gateway");
  }

  /// Fails with ACCESS_DENIED if `acl` grants access that the caller isn't allowed to grant, such
  /// as public access.
  default void checkAcl(Caller caller, Acl acl) {}

  /// Authorizes an action, based on the caller's permissions and the bucket's policy and ACLs.
  ///
  /// @return a permit that acts as the caller for this action, and rejects all other calls
  /// @throws dev.millrace.base.MillraceException ACCESS_DENIED, NO_SUCH_BUCKET
  Permit permit(Caller caller, Attempt attempt);

  /// Authorizes an additional action in the same request, such as reading the source of a copy.
  ///
  /// @param earlier the instance that this guard returned for the request's earlier actions
  /// @return a permit for this action and the earlier ones. The default implementation covers only
  ///   this action
  default Permit permit(Caller caller, Attempt attempt, Permit earlier) {
    return permit(caller, attempt);
  }

  /// Lists the buckets in which the caller has any permission.
  ///
  /// @throws dev.millrace.base.MillraceException ACCESS_DENIED for an anonymous caller
  List<Bucket> buckets(Caller caller);

  /// Lists the buckets in which the caller has any permission, given the values of the request's
  /// condition keys.
  default List<Bucket> buckets(Caller caller, Function<String, List<String>> context) {
    return buckets(caller);
  }

  /// Makes the caller the owner of a bucket that it has just created.
  void own(Caller caller, Bucket bucket, Acl acl);

  /// Whether the caller is an owner of a bucket, or an administrator.
  boolean owns(Caller caller, BucketName bucket);

  /// Returns a bucket's policy, ACL and CORS rules, without checking permissions.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_BUCKET
  BucketAccess access(BucketName bucket);

  /// Changes a bucket's policy, ACL or CORS rules, for a caller that [#permit] has authorized.
  ///
  /// @param action the action to record in the audit log
  /// @param change called again if a concurrent change intervenes
  void change(Caller caller, BucketName bucket, String action, UnaryOperator<BucketAccess> change);

  /// Parses and validates a policy for a bucket, without storing it.
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT
  BucketAccess.Policy policy(BucketName bucket, String json);

  /// Returns the account with this name, even if it is disabled.
  Optional<Acl.Grantee> account(String name);

  /// Clears the cached bucket information. Call this after a bucket is deleted.
  void changed();

  /// A view of the store that allows only the calls which a request's attempts cover. All others
  /// fail with ACCESS_DENIED.
  interface Permit {
    ObjectStore objects();

    BucketRules bucketRules();
  }
}
