package dev.millrace.gateway.schema;

import dev.millrace.model.BucketSettings.Versioning;
import dev.millrace.model.FileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of buckets, listings, versions and plans for the OpenAPI document. A plan
/// lets a client read or write a file's chunks directly on the storage nodes. These records are
/// never instantiated: `JsonSchemas` derives a schema from each, in which every component is a JSON
/// field.
public final class FileSchemas {
  public record Bucket(
      long id,
      String name,
      String policy,
      long createdMillis,
      boolean fullWrites,
      Versioning versioning) {}

  public record Buckets(List<Bucket> buckets) {}

  public record Listing(List<Listed> entries, List<String> commonPrefixes, Optional<Cursor> next) {}

  record Listed(
      String key,
      String version,
      boolean current,
      boolean deleteMarker,
      long sizeBytes,
      String etag,
      long createdMillis,
      Optional<Attributes> file) {}

  record Cursor(String key, Optional<String> version) {}

  record Attributes(
      Optional<FileAttributes.Kind> kind,
      Optional<String> modified,
      Optional<String> mode,
      Optional<Boolean> sparse) {}

  public record Version(
      String bucket,
      String key,
      String version,
      long sequence,
      long createdMillis,
      boolean deleteMarker,
      long sizeBytes,
      String etag,
      Map<String, String> metadata,
      Optional<String> producer,
      Optional<Shortfall> shortfall,
      Optional<Attributes> file) {}

  record Shortfall(int copies, int target, String reason, Optional<Boolean> shards) {}

  public record DeleteMarker(
      String bucket,
      String key,
      String version,
      long sequence,
      long createdMillis,
      boolean deleteMarker) {}

  public record Versions(List<Either<Version, DeleteMarker>> versions, Optional<Boolean> last) {}

  record Reference(String bucket, String key, Optional<String> version) {}

  public record Copy(Reference source, String bucket, String key, Optional<Attributes> file) {}

  /// One line of the response to a transfer of a file that was passed by path. Exactly one field is
  /// set.
  public record TransferLine(
      Optional<Long> moved,
      Optional<Long> read,
      Optional<Version> done,
      Optional<AdminSchemas.Failure> failed,
      Optional<String> unwritable) {}

  public record ReadPlan(
      Version version, String dataKey, List<Extent> extents, List<Holders> volumes) {}

  record Extent(String chunk, int bytes) {}

  record Holders(long volume, long epoch, List<Pass> members) {}

  record Pass(String node, String address, boolean silent, String token, String proof) {}

  public record WritePlan(String plan, String dataKey, List<String> nodes) {}

  public record PlaceChunk(int extent, long offset, int bytes, boolean last, List<String> avoid) {}

  public record PlacedChunk(
      long volume, long epoch, List<Pass> members, String chunk, String recovery) {}

  public record FailedChunk(String chunk, List<FailedMember> members) {}

  record FailedMember(String node, int code) {}

  public record Commit(String md5) {}

  private FileSchemas() {}
}
