package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import java.util.List;

/// Operations on the policies of accounts and groups, and on a bucket's policy dialect. Policies
/// have the same syntax and meaning as in MinIO. To detach one, use [MinioUserOperations#DETACH].
public final class PolicyOperations {
  /// A policy and the accounts and groups to which it is attached. An import can leave several
  /// policies with the same name.
  ///
  /// @param users the names of the accounts to which it is attached directly
  /// @param leftOut the policy's actions that Millrace doesn't support, for display
  public record NamedPolicy(
      String name,
      String document,
      List<String> users,
      List<String> groups,
      List<String> leftOut) {}

  /// Policies, by name.
  public record Policies(List<NamedPolicy> policies) {}

  public record SetPolicy(String name, String document) {}

  /// A request to attach a policy to the account `name`, or to the group `name` if `group` is true.
  public record Attach(String name, boolean group, String policy) {}

  /// Whether a bucket's policy and its requests' ACL headers follow AWS or MinIO semantics.
  public enum Dialect {
    /// The policy applies to every caller, and ACL headers are honoured.
    AWS,
    /// The policy applies only to anonymous callers, and ACL headers are ignored.
    MINIO
  }

  public record OfBucket(BucketName bucket) {}

  public record BucketDialect(BucketName bucket, Dialect dialect) {}

  public static final Operation<None, Policies> LIST =
      Operation.of(
          "list-policies",
          "GET /policies",
          ADMINISTRATOR,
          None.class,
          Policies.class,
          "Lists the policies for accounts and groups");
  public static final Operation<SetPolicy, NamedPolicy> SET =
      Operation.of(
          "set-named-policy",
          "PUT /policies/{name}",
          ADMINISTRATOR,
          SetPolicy.class,
          NamedPolicy.class,
          "Creates or replaces a policy. Changes apply to everyone it is attached to");
  public static final Operation<Named, None> REMOVE =
      Operation.of(
          "remove-policy",
          "DELETE /policies/{name}",
          ADMINISTRATOR,
          Named.class,
          None.class,
          "Deletes a policy that isn't attached to anyone");
  public static final Operation<Attach, None> ATTACH =
      Operation.of(
          "attach-policy",
          "POST /access/attach",
          ADMINISTRATOR,
          Attach.class,
          None.class,
          "Attaches a policy to an account or group");
  public static final Operation<OfBucket, BucketDialect> DIALECT =
      Operation.of(
          "get-dialect",
          "GET /dialects/{bucket}",
          ADMINISTRATOR,
          OfBucket.class,
          BucketDialect.class,
          "Shows whether a bucket's policy and ACLs follow AWS or MinIO semantics");
  public static final Operation<BucketDialect, BucketDialect> SET_DIALECT =
      Operation.of(
          "set-dialect",
          "PUT /dialects/{bucket}",
          ADMINISTRATOR,
          BucketDialect.class,
          BucketDialect.class,
          "Sets whether a bucket's policy and ACLs follow AWS or MinIO semantics");

  private PolicyOperations() {}
}
