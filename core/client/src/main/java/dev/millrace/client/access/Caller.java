package dev.millrace.client.access;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;

/// The person or program that makes a call, with the rights that were in force when the call was
/// authenticated. Do not keep it for longer than a request.
///
/// @param id of the account. It is random, and never given to another account. It is empty for a
///   caller that is not signed in
/// @param grants its own and those of its groups
/// @param address of the client's machine, for throttling and the audit log; empty in this process
/// @param credential the id of the session or token that was shown; empty when there is none
/// @param limit of that credential. `role` and `grants` are already cut down to it
/// @param policy of that credential, in the language of AWS. Only access keys for S3 have one
/// @param confidential whether the request came by HTTPS or from this machine. S3 does not set it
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
  /// The holder of the home or of its token. No account can have this name.
  public static final Caller HOME =
      new Caller("home", "(home)", Role.ADMINISTRATOR, true, List.of(), "");

  public Caller {
    grants = List.copyOf(grants);
  }

  /// A caller whose request is not known to be confidential.
  public Caller(
      String id,
      String name,
      Role role,
      boolean mayRunCommands,
      List<Grant> grants,
      String address,
      String credential,
      Optional<KeyLimit> limit,
      Optional<String> policy) {
    this(id, name, role, mayRunCommands, grants, address, credential, limit, policy, false);
  }

  /// A caller with all rights of its account.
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
        Optional.empty(),
        Optional.empty());
  }

  /// A caller that has shown no credential.
  public Caller(
      String id,
      String name,
      Role role,
      boolean mayRunCommands,
      List<Grant> grants,
      String address) {
    this(id, name, role, mayRunCommands, grants, address, "");
  }

  /// A caller that is not signed in, and has no rights.
  public static Caller anonymous(String address) {
    return new Caller("", "(anonymous)", Role.USER, false, List.of(), address);
  }

  /// Returns a copy with another address.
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

  /// Refuses a caller whose credential has a limit.
  ///
  /// @param what is asked for, for the message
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

  /// Whether this is the home's token, at any address.
  public boolean home() {
    return id.equals(HOME.id);
  }

  /// Whether the caller has a right on a key, or on all keys with this prefix.
  public boolean may(Right right, BucketName bucket, String key) {
    return administrator() || grants.stream().anyMatch(grant -> grant.allows(right, bucket, key));
  }
}
