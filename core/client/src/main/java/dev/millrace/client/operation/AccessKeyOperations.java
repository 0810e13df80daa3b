package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.Operation.None;
import java.util.List;
import java.util.Optional;

/// The access keys with which S3 clients sign. A key has the rights of its account.
public final class AccessKeyOperations {
  /// An access key, without its secret.
  public record AccessKey(String accessKey, String user, String label, long createdMillis) {}

  /// The keys of an account, newest first.
  ///
  /// @param endpoint the URL of this gateway's S3 endpoint
  public record AccessKeys(List<AccessKey> keys, String endpoint) {}

  /// A request for a key. `user` is as in [OfUser].
  public record CreateKey(Optional<String> user, String label) {}

  /// A new key.
  ///
  /// @param secretKey it is not shown again
  /// @param endpoint the URL of this gateway's S3 endpoint
  public record IssuedAccessKey(String accessKey, String secretKey, String endpoint, String user) {}

  /// Names a key. `user` is as in [OfUser].
  public record RevokeKey(Optional<String> user, String accessKey) {}

  public static final Operation<OfUser, AccessKeys> LIST =
      Operation.of(
          "list-access-keys",
          "GET /access-keys",
          SIGNED_IN,
          OfUser.class,
          AccessKeys.class,
          "Lists the access keys for S3");
  public static final Operation<CreateKey, IssuedAccessKey> CREATE =
      Operation.of(
          "create-access-key",
          "POST /access-keys",
          SIGNED_IN,
          CreateKey.class,
          IssuedAccessKey.class,
          "Makes an access key for S3");
  public static final Operation<RevokeKey, None> REVOKE =
      Operation.of(
          "revoke-access-key",
          "DELETE /access-keys/{accessKey}",
          SIGNED_IN,
          RevokeKey.class,
          None.class,
          "Ends an access key");

  static final List<Operation<?, ?>> ALL = List.of(LIST, CREATE, REVOKE);

  private AccessKeyOperations() {}
}
