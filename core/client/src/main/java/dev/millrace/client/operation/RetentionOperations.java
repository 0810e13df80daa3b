package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.VersionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The API operations that report and control how long the versions of files are kept, with their
/// request and response types.
///
/// A version can expire under its bucket's [KeepRule] or under an S3 lifecycle rule. An *old*
/// version is one that has been replaced or deleted, so that it is no longer the current one.
public final class RetentionOperations {
  /// Identifies a version of a file, or its current version if `version` is absent. Requires
  /// permission to read it.
  public record OfVersion(BucketName bucket, ObjectKey key, Optional<VersionId> version) {}

  /// How long a version is kept, and why.
  ///
  /// @param keptUntilMillis absent if it is kept forever
  /// @param requests the number of downloads, which are counted only in buckets where each download
  ///   extends the version's life
  /// @param reason a short explanation for display
  /// @param lifecycle present when a lifecycle rule determines `keptUntilMillis`. Neither downloads
  ///   nor [#KEEP_VERSION] can postpone that date
  /// @param lock present while a retention period or a legal hold protects the version
  public record Why(
      Optional<Long> keptUntilMillis,
      long requests,
      String reason,
      Optional<LifecycleDeletion> lifecycle,
      Optional<ObjectLock> lock) {}

  /// How a lifecycle rule will delete a version.
  ///
  /// @param rule the ID of the rule
  /// @param toTrash whether the rule only adds a delete marker, so that the file can be restored
  public record LifecycleDeletion(String rule, boolean toTrash) {}

  /// The limit that one enabled lifecycle rule puts on how long versions are kept.
  ///
  /// @param oldVersions whether it applies to old versions rather than current ones
  /// @param all whether it applies to all such versions in the bucket
  /// @param text a phrase for people, such as `2 days (lifecycle rule 'scratch', prefix tmp/)`
  public record LifecycleLimit(boolean oldVersions, boolean all, String text) {}

  /// Identifies a bucket in which the caller has at least one permission.
  public record OfBucket(BucketName bucket) {}

  /// A bucket's keep rule, which is Millrace's own setting for when versions expire. It applies in
  /// addition to any S3 lifecycle rules.
  ///
  /// @param oldVersionsMillis how long a version is kept after it is replaced or deleted, or absent
  ///   for no such limit
  /// @param byRequests whether downloads (*requests*) determine how long each version is kept. It
  ///   is then kept for `periodMillis` per download, and for at least one period
  /// @param lifecycle the limits that lifecycle rules add. The earliest expiry date applies
  public record KeepRule(
      BucketName bucket,
      Optional<Long> oldVersionsMillis,
      boolean byRequests,
      long periodMillis,
      List<LifecycleLimit> lifecycle) {
    public KeepRule {
      lifecycle = List.copyOf(lifecycle);
    }

    /// Returns a phrase for each limit on how long versions are kept. The phrases of the lifecycle
    /// rules come first, and the keep rule's phrase follows in one of these forms:
    ///
    /// - `byKeepRule` itself, if no lifecycle rule applies.
    /// - `at most: 30 days`, if both a lifecycle rule and the keep rule set a limit.
    /// - `all others: Forever`, if only lifecycle rules set a limit. This is omitted if one of them
    ///   covers all versions.
    ///
    /// @param oldVersions true to describe old versions, and false to describe current ones
    /// @param byKeepRule the phrase that describes the keep rule alone, such as "Forever"
    public List<String> limits(boolean oldVersions, String byKeepRule) {
      List<LifecycleLimit> limits =
          lifecycle.stream().filter(it -> it.oldVersions() == oldVersions).toList();
      List<String> phrases = new ArrayList<>(limits.stream().map(LifecycleLimit::text).toList());
      if (limits.isEmpty()) {
        phrases.add(byKeepRule);
      } else if (byRequests || (oldVersions && oldVersionsMillis.isPresent())) {
        phrases.add("at most: " + byKeepRule);
      } else if (limits.stream().noneMatch(LifecycleLimit::all)) {
        phrases.add("all others: " + byKeepRule);
      }
      return phrases;
    }
  }

  /// A request to change a bucket's keep rule. Absent fields keep their values. Requires delete
  /// permission on the whole bucket.
  ///
  /// @param oldVersionsMillis 0 to keep old versions forever
  /// @param dryRun whether to only report what would happen
  public record SetRule(
      BucketName bucket,
      Optional<Long> oldVersionsMillis,
      Optional<Boolean> byRequests,
      boolean dryRun) {}

  /// The effect of a keep rule on existing versions.
  ///
  /// @param notBeforeMillis the earliest time at which anything is deleted
  /// @param dueVersions how many versions are deleted at that time, unless the rule is reverted
  /// @param dueBytes their total size
  /// @param laterVersions how many other versions get an expiry date
  /// @param complete false if the bucket has too many versions to count them all
  public record RuleEffect(
      KeepRule rule,
      long notBeforeMillis,
      long dueVersions,
      long dueBytes,
      long laterVersions,
      boolean complete) {}

  /// Identifies what to delete permanently: an old version, or a delete marker whose key has no
  /// other versions or markers left. Requires delete permission.
  ///
  /// @param current the id that the caller expects the key's newest version or delete marker to
  ///   have. If it has another id, the call fails with INPUT_CHANGED
  public record OldVersion(
      BucketName bucket, ObjectKey key, VersionId version, VersionId current) {}

  /// A request to exempt a version from its bucket's keep rule until a given time, so that it lasts
  /// as long as a share link to it. If `version` is absent, it applies to the current version.
  ///
  /// It requires the read and share permissions. If the keep rule's `byRequests` is false, it also
  /// requires permission to change the rule.
  public record KeepVersion(
      BucketName bucket, ObjectKey key, Optional<VersionId> version, long untilMillis) {}

  public static final Operation<KeepVersion, Why> KEEP_VERSION =
      Operation.of(
          "keep-version",
          "POST /kept-versions/{bucket}",
          SIGNED_IN,
          KeepVersion.class,
          Why.class,
          "Prevents a version from expiring before its share link does");

  public static final Operation<OfVersion, Why> WHY =
      Operation.of(
          "why",
          "GET /why/{bucket}",
          SIGNED_IN,
          OfVersion.class,
          Why.class,
          "Reports when a version expires and why");
  public static final Operation<OfBucket, KeepRule> GET_KEEP_RULE =
      Operation.of(
          "get-keep-rule",
          "GET /keep/{bucket}",
          SIGNED_IN,
          OfBucket.class,
          KeepRule.class,
          "Shows how long a bucket keeps files and old versions");
  public static final Operation<SetRule, RuleEffect> SET_KEEP_RULE =
      Operation.of(
          "set-keep-rule",
          "POST /keep/{bucket}",
          SIGNED_IN,
          SetRule.class,
          RuleEffect.class,
          "Sets how long a bucket keeps files and old versions");
  public static final Operation<OldVersion, None> DESTROY_OLD_VERSION =
      Operation.of(
          "destroy-old-version",
          "DELETE /old-versions/{bucket}",
          SIGNED_IN,
          OldVersion.class,
          None.class,
          "Permanently deletes a version, unless it is the current one");

  private RetentionOperations() {}
}
