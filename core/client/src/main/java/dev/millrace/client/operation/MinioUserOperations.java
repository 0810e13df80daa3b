package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.AccessKeyOperations.ChosenKey;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.client.operation.Operation.None;
import dev.millrace.client.operation.PolicyOperations.SetPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The operations with which `millrace import minio-users` imports policies, groups, users and then
/// service accounts from MinIO, and a few that support MinIO's `mc admin` commands. Each import
/// operation is atomic, and replaces what an earlier import has stored. The requests use MinIO's
/// names and policy syntax.
///
/// Each `Operation` declares an HTTP API call: its name, route, required permission, request and
/// response types, and summary. `withPassword()` marks a call that carries a secret. Records that
/// hold a secret key override `toString`, so that the key isn't printed.
public final class MinioUserOperations {
  /// A group with the text of each of its policies, by name.
  public record MinioGroup(String name, Map<String, String> policies) {}

  /// A MinIO user. As in MinIO, the user's name is also the id of their access key.
  public record MinioUser(
      String name,
      String secretKey,
      boolean enabled,
      Map<String, String> policies,
      List<String> groups) {
    @Override
    public String toString() {
      return "MinioUser[" + name + "]";
    }
  }

  /// A MinIO service account, which is an additional access key for a user.
  ///
  /// @param parent the name of the MinIO user that owns the key
  /// @param ofUser true if `parent` is one of the users in MinIO's export archive. It is false for
  ///   MinIO's root user, which the archive omits. In that case, `parent` must be the id of a
  ///   Millrace administrator's access key, and the imported key belongs to that administrator
  public record ServiceAccount(
      String accessKey,
      String secretKey,
      String parent,
      boolean ofUser,
      String label,
      boolean enabled,
      Optional<Long> expiresMillis,
      Optional<String> policy) {
    @Override
    public String toString() {
      return "ServiceAccount[" + accessKey + "]";
    }
  }

  /// The result of one import step.
  ///
  /// @param name the account or group name in Millrace, or absent if nothing was stored
  /// @param differences descriptions of how the result differs from MinIO
  public record Imported(Optional<String> name, List<String> differences) {}

  /// The name of the account of each imported key, by the key's id.
  public record ImportedKeys(Map<String, String> accounts) {}

  /// Maps MinIO names to Millrace names, for the users and groups that an import or `mc admin`
  /// created.
  public record MinioNames(Map<String, String> users, Map<String, String> groups) {}

  /// A request to create a user as `mc admin user add` does. The user's name is also the id of
  /// their access key.
  public record AddMinioUser(String name, String secretKey) {
    @Override
    public String toString() {
      return "AddMinioUser[" + name + "]";
    }
  }

  /// A request to detach a policy from an account, or from a group if `group` is true. `name` is
  /// the account's or group's name in Millrace, not in MinIO.
  public record Detach(String name, boolean group, String policy) {}

  public static final Operation<SetPolicy, Imported> POLICY =
      Operation.of(
          "import-minio-policy",
          "POST /minio-import/policies",
          ADMINISTRATOR,
          SetPolicy.class,
          Imported.class,
          "Imports a MinIO policy");
  public static final Operation<MinioGroup, Imported> GROUP =
      Operation.of(
          "import-minio-group",
          "POST /minio-import/groups",
          ADMINISTRATOR,
          MinioGroup.class,
          Imported.class,
          "Imports a MinIO group and its policies");
  public static final Operation<MinioUser, Imported> USER =
      Operation.of(
              "import-minio-user",
              "POST /minio-import/users",
              ADMINISTRATOR,
              MinioUser.class,
              Imported.class,
              "Imports a MinIO user with their key and policies")
          .withPassword();
  public static final Operation<ServiceAccount, Imported> SERVICE_ACCOUNT =
      Operation.of(
              "import-minio-service-account",
              "POST /minio-import/keys",
              ADMINISTRATOR,
              ServiceAccount.class,
              Imported.class,
              "Imports a MinIO service account as an access key")
          .withPassword();
  public static final Operation<None, ImportedKeys> LIST_KEYS =
      Operation.of(
          "list-minio-keys",
          "GET /minio-import/keys",
          ADMINISTRATOR,
          None.class,
          ImportedKeys.class,
          "Lists the access keys that came from MinIO");
  public static final Operation<None, MinioNames> NAMES =
      Operation.of(
          "list-minio-names",
          "GET /minio-import/names",
          ADMINISTRATOR,
          None.class,
          MinioNames.class,
          "Lists the accounts and groups that have a MinIO name");
  public static final Operation<AddMinioUser, None> ADD_USER =
      Operation.of(
              "add-minio-user",
              "POST /minio-admin/users",
              ADMINISTRATOR,
              AddMinioUser.class,
              None.class,
              "Creates or enables a MinIO-style user and sets their secret, keeping their policies and groups")
          .withPassword();
  public static final Operation<ChosenKey, IssuedAccessKey> ADD_KEY =
      Operation.of(
              "add-minio-service-account",
              "POST /minio-admin/keys",
              ADMINISTRATOR,
              ChosenKey.class,
              IssuedAccessKey.class,
              "Creates an access key with a MinIO policy. An empty ID or secret is generated randomly")
          .withPassword();
  public static final Operation<Detach, None> DETACH =
      Operation.of(
          "detach-policy",
          "POST /access/detach",
          ADMINISTRATOR,
          Detach.class,
          None.class,
          "Detaches a policy from an account or group");

  private MinioUserOperations() {}
}
