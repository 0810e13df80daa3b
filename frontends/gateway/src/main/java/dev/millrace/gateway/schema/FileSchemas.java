package dev.millrace.gateway.schema;

import dev.millrace.model.BucketSettings.Versioning;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the JSON of the API's file requests and responses for the OpenAPI document. These
/// records are never instantiated: `JsonSchemas` derives a schema from each, in which every
/// component is a JSON field.
public final class FileSchemas {
  /// A bucket and its settings.
  ///
  /// @param policy the storage policy, which determines how many copies are kept
  /// @param fullWrites whether a write is rejected if it can't store all those copies
  public record Bucket(
      long id,
      String name,
      String policy,
      long createdMillis,
      boolean fullWrites,
      Versioning versioning) {}

  public record NewPolicy(String policy, boolean fullWrites) {}

  public record Buckets(List<Bucket> buckets) {}

  /// One page of a bucket's listing.
  ///
  /// @param next where the next page starts, or absent on the last page
  /// @param folders the modification times of the listed folder and of the common prefixes
  public record Listing(
      List<Listed> entries,
      List<String> commonPrefixes,
      Optional<List<Folder>> folders,
      Optional<Cursor> next) {}

  record Folder(String prefix, long modifiedMillis) {}

  /// Stored bytes that an old version shares with other versions.
  ///
  /// @param current whether one of those is a current file
  record SharedContent(String id, boolean current) {}

  /// The new versions of the files in a renamed folder.
  public record RenamedFolder(List<String> versions) {}

  record Listed(
      String key,
      String version,
      boolean current,
      boolean deleteMarker,
      long sizeBytes,
      String etag,
      long createdMillis,
      Optional<Boolean> nullVersion,
      Optional<Attributes> file,
      Optional<SharedContent> shared) {}

  record Cursor(String key, Optional<String> version) {}

  /// The attributes of the local file that was uploaded.
  ///
  /// @param kind whether it is an ordinary file or a symbolic link
  /// @param mode the permission bits in octal, such as `0644`
  record Attributes(
      Optional<FileAttributes.Kind> kind,
      Optional<String> modified,
      Optional<String> mode,
      Optional<Boolean> sparse) {}

  /// One version of a file.
  ///
  /// @param sequence the version's position in the order of all commits
  /// @param nullVersion present if the version was stored while versioning was off or suspended.
  ///   Unless versioning is enabled, the next write or deletion of its key destroys it
  /// @param producer the id of the job that created the version, if any
  public record Version(
      String bucket,
      String key,
      String version,
      long sequence,
      long createdMillis,
      Optional<Boolean> nullVersion,
      boolean deleteMarker,
      long sizeBytes,
      String etag,
      Map<String, String> metadata,
      Optional<String> producer,
      Optional<Shortfall> shortfall,
      Optional<Attributes> file) {}

  /// Says that a version was written with fewer copies than its storage policy requires.
  ///
  /// @param shards true if `copies` and `target` count erasure-coded shards
  record Shortfall(int copies, int target, String reason, Optional<Boolean> shards) {}

  public record DeleteMarker(
      String bucket,
      String key,
      String version,
      long sequence,
      long createdMillis,
      Optional<Boolean> nullVersion,
      boolean deleteMarker) {}

  /// The versions of one key.
  ///
  /// @param last whether this is the last page. Present only if the request asked for a page
  public record Versions(List<Either<Version, DeleteMarker>> versions, Optional<Boolean> last) {}

  /// A request to copy the version `source` to `bucket` and `key`.
  public record Copy(ObjectRef source, String bucket, String key, Optional<Attributes> file) {}

  public record Changes(List<Change> changes) {}

  /// One change to a file.
  ///
  /// @param action `copy` or `move` with `source`, `bucket` and `key`; `delete` with `bucket`,
  ///   `key` and optionally `current`; `destroy` with `source`; or `restore` with `source` and
  ///   `current`
  record Change(
      String action,
      Optional<ObjectRef> source,
      Optional<String> bucket,
      Optional<String> key,
      Optional<String> current) {}

  /// One result for each change, in the order of the request.
  public record ChangeResults(List<ChangeResult> results) {}

  /// The version that a change created, or its failure. A successful `destroy` has neither.
  record ChangeResult(
      Optional<Either<Version, DeleteMarker>> version, Optional<AdminSchemas.Failure> error) {}

  /// One line of the progress that a node reports while it directly reads or writes a client's
  /// local file. Exactly one field is set.
  ///
  /// @param moved the number of bytes transferred so far
  /// @param read the total number of bytes, once the node has read the whole file of an upload
  /// @param done the version that was transferred, once the transfer has succeeded
  /// @param unwritable why the node couldn't write to the file of a download
  public record TransferLine(
      Optional<Long> moved,
      Optional<Long> read,
      Optional<Version> done,
      Optional<AdminSchemas.Failure> failed,
      Optional<String> unwritable) {}

  /// Everything that a client needs to read a file's chunks directly from the storage nodes.
  ///
  /// @param dataKey the key that decrypts the chunks, in base64
  /// @param extents the id and length of each chunk, in file order
  public record ReadPlan(
      Version version, String dataKey, List<Extent> extents, List<Holders> volumes) {}

  record Extent(String chunk, int bytes) {}

  /// The storage nodes that hold a volume (a group of chunks), with a pass for each.
  ///
  /// @param epoch the version number of the volume's metadata
  record Holders(long volume, long epoch, List<Pass> members) {}

  /// A short-lived authorization to use one storage node.
  ///
  /// @param silent whether the node has stopped responding to the cluster's leader
  /// @param proof the key that authenticates requests made with the token
  record Pass(String node, String address, boolean silent, String token, String proof) {}

  /// Starts an upload in which the client writes the chunks directly to the storage nodes. The
  /// client then sends a [PlaceChunk] for each chunk, and finally a [Commit].
  ///
  /// @param plan the upload's id, for use in those requests
  /// @param dataKey the key with which to encrypt the chunks, in base64
  /// @param nodes the addresses of some storage nodes, so that the client can check that it can
  ///   reach them
  public record WritePlan(String plan, String dataKey, List<String> nodes) {}

  /// Asks where to store one chunk of an upload.
  ///
  /// @param extent the chunk's index, starting at 0
  /// @param avoid the ids of the nodes to avoid
  public record PlaceChunk(int extent, long offset, int bytes, boolean last, List<String> avoid) {}

  /// The nodes on which to store a chunk.
  ///
  /// @param recovery an encrypted header to store with the chunk, from which lost metadata can be
  ///   rebuilt
  public record PlacedChunk(
      long volume, long epoch, List<Pass> members, String chunk, String recovery) {}

  public record FailedChunk(String chunk, List<FailedMember> members) {}

  /// A node that failed to store a chunk, with the number of the `ErrorCode`.
  record FailedMember(String node, int code) {}

  public record Commit(String md5) {}

  private FileSchemas() {}
}
