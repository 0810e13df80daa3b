package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.access.KeyLimit;
import dev.millrace.client.access.Permission;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.Operation.None;
import java.util.List;
import java.util.Optional;

/// Operations on the access keys with which S3 clients sign requests. A key has its account's
/// permissions, but can be restricted in two ways. A `KeyLimit` confines it to some of those
/// permissions, and optionally to one bucket or folder. An AWS-style policy can narrow it further.
///
/// Each `Operation` constant declares one API call: its name, route, required permission, request
/// and response types, and description.
public final class AccessKeyOperations {
  /// An access key, without its secret.
  ///
  /// @param accessKey the key's id
  /// @param expiresMillis when the key expires, or absent if it never does
  public record AccessKey(
      String accessKey,
      String user,
      String label,
      long createdMillis,
      Optional<Long> expiresMillis,
      Optional<KeyLimit> limit,
      Optional<String> policy) {

    /// Describes for users how the key's permissions are restricted.
    public String limitText() {
      return limit
          .map(it -> it.text() + (policy.isPresent() ? " and a policy" : ""))
          .orElse(policy.isPresent() ? "a policy" : "none");
    }
  }

  /// Access keys, newest first.
  ///
  /// @param endpoint the URL of this gateway's S3 endpoint
  /// @param ended the keys that stopped working when the store was restored from a backup, and that
  ///   have not been recreated or revoked since
  public record AccessKeys(List<AccessKey> keys, String endpoint, List<AccessKey> ended) {}

  /// A request to create an access key.
  ///
  /// @param user the account, or absent for the caller's own. Only administrators may select
  ///   another account
  /// @param lifeMillis how long the key is valid, or absent if it never expires
  /// @param policy an AWS-style policy without principals. The key may do only what the policy
  ///   allows
  public record CreateKey(
      Optional<String> user,
      String label,
      Optional<Long> lifeMillis,
      Optional<KeyLimit> limit,
      Optional<String> policy) {
    public CreateKey(Optional<String> user, String label) {
      this(user, label, Optional.empty(), Optional.empty(), Optional.empty());
    }
  }

  /// A request for a key with a chosen id and secret. Repeating it changes nothing.
  ///
  /// @param key the key's account, label and restrictions
  public record ChosenKey(String accessKey, String secretKey, CreateKey key) {
    /// Omits the secret.
    @Override
    public String toString() {
      return "ChosenKey[" + accessKey + "]";
    }
  }

  /// A new access key.
  ///
  /// @param secretKey the key's secret, which can't be retrieved again
  /// @param endpoint the URL of this gateway's S3 endpoint
  public record IssuedAccessKey(String accessKey, String secretKey, String endpoint, String user) {}

  /// Identifies the key to revoke.
  ///
  /// @param user the key's account, or absent for the caller's own. Only administrators may select
  ///   another account
  public record RevokeKey(Optional<String> user, String accessKey) {}

  public static final Operation<OfUser, AccessKeys> LIST =
      Operation.of(
          "list-access-keys",
          "GET /access-keys",
          SIGNED_IN,
          OfUser.class,
          AccessKeys.class,
          "Lists S3 access keys");
  public static final Operation<None, AccessKeys> LIST_ALL =
      Operation.of(
          "list-all-access-keys",
          "GET /all-access-keys",
          Permission.ADMINISTRATOR,
          None.class,
          AccessKeys.class,
          "Lists the access keys of all accounts, excluding temporary keys");

  public static final Operation<CreateKey, IssuedAccessKey> CREATE =
      Operation.of(
          "create-access-key",
          "POST /access-keys",
          SIGNED_IN,
          CreateKey.class,
          IssuedAccessKey.class,
          "Creates an S3 access key");

  /// `withPassword` marks the call as confidential, because the request carries the key's secret.
  public static final Operation<ChosenKey, IssuedAccessKey> CREATE_CHOSEN =
      Operation.of(
              "create-chosen-access-key",
              "POST /chosen-access-keys",
              Permission.ADMINISTRATOR,
              ChosenKey.class,
              IssuedAccessKey.class,
              "Creates an access key with the given ID and secret")
          .withPassword();

  public static final Operation<RevokeKey, None> REVOKE =
      Operation.of(
          "revoke-access-key",
          "DELETE /access-keys/{accessKey}",
          SIGNED_IN,
          RevokeKey.class,
          None.class,
          "Revokes an access key");

  private AccessKeyOperations() {}
}
