package dev.millrace.client.access;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;

/// The person or program that makes a call, with the permissions that applied when the call was
/// authenticated. Don't keep it for longer than one request.
///
/// @param id the account id, which is random and never reused. It is empty for a caller that is not
///   signed in. Other callers without an account have ids such as `home` or `client-ID`
/// @param mayRunCommands whether the caller may run shell commands in jobs
/// @param grants the permissions on buckets and folders that the account and its groups have
/// @param address the client machine's address, for throttling and the audit log; empty for an
///   in-process caller
/// @param credential the id of the session or token that was presented, or empty
/// @param limit the bucket, folder and permissions to which that credential is restricted. It is
///   already applied to `role` and `grants`
/// @param policy that credential's policy, in the AWS policy language. Only S3 access keys have one
/// @param confidential whether the request came over HTTPS or from this machine. The S3 endpoint
///   doesn't set it
public record Caller(
    String id,
    String name,
    Role role,
    boolean mayRunCommands,
    List<Grant> grants,
    String address,
    String credential,
    Optional<KeyLimit> limit,
    Optional<String> policy,
    boolean confidential) {
  /// The caller that has direct access to the node's data directory (the home), or presents the
  /// administrator token that is stored there. No account can have this name.
  public static final Caller HOME =
      new Caller(
          "home",
          "(home)",
          Role.ADMINISTRATOR,
          /* mayRunCommands= */ true,
          List.of(),
          /* address= */ "");

  public Caller {
    grants = List.copyOf(grants);
  }

  /// Creates a caller with all of its account's permissions.
  public Caller(
      String id,
      String name,
      Role role,
      boolean mayRunCommands,
      List<Grant> grants,
      String address,
      String credential) {
    this(
        id,
        name,
        role,
        mayRunCommands,
        grants,
        address,
        credential,
        /* limit= */ Optional.empty(),
        /* policy= */ Optional.empty(),
        /* confidential= */ false);
  }

  /// Creates a caller that presented no credential.
  public Caller(
      String id,
      String name,
      Role role,
      boolean mayRunCommands,
      List<Grant> grants,
      String address) {
    this(id, name, role, mayRunCommands, grants, address, "");
  }

  /// Returns a caller that is not signed in and has no permissions.
  public static Caller anonymous(String address) {
    return new Caller(
        /* id= */ "", "(anonymous)", Role.USER, /* mayRunCommands= */ false, List.of(), address);
  }

  /// Returns a copy with another client address.
  public Caller from(String other) {
    return new Caller(
        id, name, role, mayRunCommands, grants, other, credential, limit, policy, confidential);
  }

  /// Returns a copy with other grants.
  public Caller withGrants(List<Grant> other) {
    return new Caller(
        id, name, role, mayRunCommands, other, address, credential, limit, policy, confidential);
  }

  /// Returns a copy with this value of `confidential`.
  public Caller withConfidential(boolean other) {
    return new Caller(
        id, name, role, mayRunCommands, grants, address, credential, limit, policy, other);
  }

  /// Rejects a caller whose credential is restricted by a limit or a policy.
  ///
  /// @param what the requested action, for the error message
  /// @throws MillraceException ACCESS_DENIED
  public void requireUnlimited(String what) {
    if (limit.isPresent() || policy.isPresent()) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          what + ": a restricted key or token can only access files: use an unrestricted one");
    }
  }

  public boolean administrator() {
    return role == Role.ADMINISTRATOR;
  }

  /// Whether the caller is signed in, which all but [#anonymous] callers are.
  public boolean signedIn() {
    return !id.isEmpty();
  }

  /// Whether this caller uses the home's administrator token, from any address.
  public boolean home() {
    return id.equals(HOME.id);
  }

  /// Whether the caller has a permission on an object key. If `key` is a prefix, such as `scans/`,
  /// the permission must cover all keys under it.
  public boolean may(Right right, BucketName bucket, String key) {
    return administrator() || grants.stream().anyMatch(grant -> grant.allows(right, bucket, key));
  }
}
