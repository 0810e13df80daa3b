package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.ImportOrder;
import dev.millrace.model.ImportOrigin;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.VersionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The API operations for `millrace import s3`, which copies buckets from another S3 server (the
/// *source*). File contents are sent with ordinary puts. These operations copy the rest: delete
/// markers, the order of versions, tags, object locks and bucket settings.
public final class ImportOperations {
  /// A bucket that an import writes to.
  ///
  /// @param versioned whether it keeps every version
  public record TargetBucket(BucketName bucket, boolean versioned) {}

  /// A key that gets a delete marker.
  public record Marker(BucketName bucket, ObjectKey key) {}

  /// The features that a bucket must support before versions can be imported into it.
  ///
  /// @param versions whether it needs versioning
  /// @param locks whether it needs object lock
  public record ImportNeeds(BucketName bucket, boolean versions, boolean locks) {}

  /// Asks for the versions of a key.
  ///
  /// @param after the last version of the previous page, or empty for the first page
  public record HistoryRequest(BucketName bucket, ObjectKey key, Optional<VersionId> after) {}

  /// A version or delete marker in Millrace, with the fields that an import compares with the
  /// source.
  ///
  /// @param sequence its position in the order of commits
  /// @param nullVersion whether it was stored while versioning was off or suspended
  /// @param lost whether its bytes can't be read
  /// @param origin where it was imported from, or empty if it wasn't imported
  public record HistoryEntry(
      VersionId id,
      long sequence,
      boolean deleteMarker,
      boolean nullVersion,
      boolean lost,
      Optional<ImportOrigin> origin,
      Map<String, String> tags,
      ObjectLock lock) {}

  /// A page of a key's versions, newest first. It is empty if the key or the bucket does not exist.
  public record HistoryPage(List<HistoryEntry> entries, boolean last) {}

  /// A request to add a delete marker that exists at the source, keeping its original id and date.
  ///
  /// @param order the marker's id and date at the source, and the entry that it must follow
  public record ImportedMarker(BucketName bucket, ObjectKey key, VersionId id, ImportOrder order) {}

  /// A request to make the version `id` the key's newest version, in place of `current`.
  public record Promotion(BucketName bucket, ObjectKey key, VersionId id, VersionId current) {}

  /// The tags and the lock that a version has at the source.
  public record ImportedDetails(
      BucketName bucket, ObjectKey key, VersionId id, Map<String, String> tags, ObjectLock lock) {}

  /// The bucket settings that an import copies.
  public enum BucketSetting {
    SUSPENDED_VERSIONING,
    DEFAULT_RETENTION,
    PUBLIC_ACCESS_BLOCK,
    POLICY,
    CORS_RULES,
    LIFECYCLE_RULES,
    BUCKET_TAGS
  }

  /// A request to copy a bucket's settings from the source.
  ///
  /// @param source the source bucket's name
  /// @param settings a `SourceSettings` as JSON
  /// @param skipped the settings to leave unchanged
  /// @param shared whether the bucket also has files that were not imported. If so, a setting that
  ///   could remove, lock or publish those files is not copied
  /// @param dialect whether the source's bucket policy has AWS or MinIO semantics; absent for AWS
  public record SettingsImport(
      BucketName bucket,
      String source,
      String settings,
      Set<BucketSetting> skipped,
      boolean shared,
      boolean dryRun,
      Optional<PolicyOperations.Dialect> dialect) {}

  /// A setting that differed between the source and the destination.
  ///
  /// @param refusal why it is not copied, or absent if it is
  public record SettingDifference(BucketSetting setting, Optional<String> refusal) {}

  /// The response to a [SettingsImport].
  ///
  /// @param versions whether the bucket has versioning, either enabled or suspended
  /// @param locks whether it has object lock
  public record SettingDifferences(
      List<SettingDifference> differences, boolean versions, boolean locks) {}

  /// The command line uses `BEGIN` and `ADD_MARKER` instead of this operation and `MARK`.
  public static final Operation<TargetBucket, TargetBucket> PREPARE =
      Operation.of(
          "prepare-import",
          "POST /imports/{bucket}",
          ADMINISTRATOR,
          TargetBucket.class,
          TargetBucket.class,
          "Creates a bucket if it doesn't exist, and reports whether it is versioned");

  public static final Operation<Marker, None> MARK =
      Operation.of(
          "import-delete-marker",
          "POST /imports/{bucket}/markers",
          ADMINISTRATOR,
          Marker.class,
          None.class,
          "Adds a delete marker, even if the key doesn't exist or is already deleted");

  public static final Operation<ImportNeeds, None> BEGIN =
      Operation.of(
          "begin-import",
          "PUT /imports/{bucket}",
          ADMINISTRATOR,
          ImportNeeds.class,
          None.class,
          "Creates a bucket if it doesn't exist, and enables the versioning and object lock that an import needs");

  public static final Operation<HistoryRequest, HistoryPage> HISTORY =
      Operation.of(
          "import-history",
          "GET /imports/{bucket}/history",
          ADMINISTRATOR,
          HistoryRequest.class,
          HistoryPage.class,
          "Lists the versions of a key with their origins");

  public static final Operation<ImportedMarker, None> ADD_MARKER =
      Operation.of(
          "import-dated-marker",
          "POST /imports/{bucket}/history",
          ADMINISTRATOR,
          ImportedMarker.class,
          None.class,
          "Adds a delete marker with its original date and ID");

  public static final Operation<Promotion, None> PROMOTE =
      Operation.of(
          "import-promotion",
          "POST /imports/{bucket}/promotions",
          ADMINISTRATOR,
          Promotion.class,
          None.class,
          "Makes a version the current one");

  public static final Operation<ImportedDetails, None> SET_DETAILS =
      Operation.of(
          "import-details",
          "PUT /imports/{bucket}/details",
          ADMINISTRATOR,
          ImportedDetails.class,
          None.class,
          "Applies the source's tags and object lock to an imported version");

  public static final Operation<SettingsImport, SettingDifferences> SET_SETTINGS =
      Operation.of(
          "import-settings",
          "PUT /imports/{bucket}/settings",
          ADMINISTRATOR,
          SettingsImport.class,
          SettingDifferences.class,
          "Imports a bucket's settings, except those that have been changed in Millrace");

  private ImportOperations() {}
}
