package dev.millrace.client;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Missing;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.catalog.Precondition;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Stores and reads files. As in S3, a file (or object) is identified by a bucket and a key, and
/// can have several versions. Upload with [#put], download with [#get], and browse with [#list]. An
/// [ObjectRef] refers either to one version or to whichever is current.
public interface Files {
  /// Creates a bucket. Fails with BUCKET_EXISTS, or with INVALID_BUCKET_NAME for the name of a
  /// system bucket.
  ///
  /// @param policy absent for the default, which follows the failure domains at hand
  Bucket createBucket(BucketName name, Optional<StoragePolicy> policy);

  /// Deletes an empty bucket. Fails with NO_SUCH_BUCKET or BUCKET_NOT_EMPTY.
  void deleteBucket(BucketName name);

  /// Lists the buckets in the order of their names. System buckets are left out.
  List<Bucket> buckets();

  /// Returns these buckets and objects with the operations of S3. Fails with UNSUPPORTED for a
  /// remote node, and for an instance that checks a caller's rights.
  default ObjectStore objects() {
    throw new MillraceException(
        ErrorCode.UNSUPPORTED, "objects: not offered here: use an S3 client");
  }

  /// Stores all of `body` as the key's new current version, which is durable on return. Nothing is
  /// stored when `body` fails or has another length than announced. A node on this machine may read
  /// a [FileBody] itself.
  ObjectInfo put(PutRequest request, InputStream body);

  /// A request to store a file.
  ///
  /// @param expectedBytes the length of the body when it is known: another length is
  ///   INCOMPLETE_BODY
  /// @param expectedMd5 the put fails with DIGEST_MISMATCH when the body has another MD5
  /// @param progress receives the number of bytes stored so far, from any thread
  /// @param file the file attributes. The holes of a [FileBody] are found while it is read
  /// @param version the id of the new version, at most a day ahead in time. The same put again is
  ///   then answered with the first one's version. Fails with PRECONDITION_FAILED when that has
  ///   other bytes
  /// @param requireFull whether to fail with TOO_FEW_COPIES rather than store fewer copies than the
  ///   policy asks for
  record PutRequest(
      BucketName bucket,
      ObjectKey key,
      Map<String, String> metadata,
      Precondition precondition,
      Optional<Long> expectedBytes,
      Optional<Bytes> expectedMd5,
      LongConsumer progress,
      FileAttributes file,
      Optional<VersionId> version,
      boolean requireFull,
      S3Attributes s3) {

    /// Makes a request that has no content headers and no tags.
    public PutRequest(
        BucketName bucket,
        ObjectKey key,
        Map<String, String> metadata,
        Precondition precondition,
        Optional<Long> expectedBytes,
        Optional<Bytes> expectedMd5,
        LongConsumer progress,
        FileAttributes file,
        Optional<VersionId> version,
        boolean requireFull) {
      this(
          bucket,
          key,
          metadata,
          precondition,
          expectedBytes,
          expectedMd5,
          progress,
          file,
          version,
          requireFull,
          S3Attributes.NONE);
    }

    /// Makes a request that has no file attributes, content headers or tags. It chooses no version
    /// id, and does not require all copies.
    public PutRequest(
        BucketName bucket,
        ObjectKey key,
        Map<String, String> metadata,
        Precondition precondition,
        Optional<Long> expectedBytes,
        Optional<Bytes> expectedMd5,
        LongConsumer progress) {
      this(
          bucket,
          key,
          metadata,
          precondition,
          expectedBytes,
          expectedMd5,
          progress,
          FileAttributes.NONE,
          Optional.empty(),
          false);
    }

    /// Returns a copy with these file attributes.
    public PutRequest with(FileAttributes other) {
      return with(other, version, requireFull, s3);
    }

    /// Returns a copy that gives the new version this id.
    public PutRequest as(VersionId id) {
      return with(file, Optional.of(id), requireFull, s3);
    }

    /// Returns a copy with this value of `requireFull`.
    public PutRequest requiringFull(boolean full) {
      return with(file, version, full, s3);
    }

    /// Returns a copy with these content headers and tags.
    public PutRequest with(S3Attributes other) {
      return with(file, version, requireFull, other);
    }

    private PutRequest with(
        FileAttributes otherFile, Optional<VersionId> id, boolean full, S3Attributes otherS3) {
      return new PutRequest(
          bucket,
          key,
          metadata,
          precondition,
          expectedBytes,
          expectedMd5,
          progress,
          otherFile,
          id,
          full,
          otherS3);
    }

    /// Returns a request that stores a file unconditionally, without metadata.
    public static PutRequest of(BucketName bucket, ObjectKey key) {
      return new PutRequest(
          bucket,
          key,
          Map.of(),
          new Precondition.None(),
          Optional.empty(),
          Optional.empty(),
          _ -> {});
    }
  }

  /// Returns the description of a version. Fails with NO_SUCH_KEY when the current one is a delete
  /// marker.
  ObjectInfo stat(ObjectRef ref);

  /// Selects the versions whose bytes are known to be unreadable, because chunks are missing or
  /// damaged, or their disks or nodes are absent. No bytes are read. Ask this before you skip a
  /// file because it is stored already. Versions that do not exist, or that the caller may not
  /// read, are left out. A node of release 0.2 knows of no loss.
  ///
  /// @param versions as [#stat] or [#list] named them
  default List<ObjectRef> lost(List<ObjectRef> versions) {
    return List.of();
  }

  /// Whether [#lost] selects one version.
  default boolean isLost(ObjectRef version) {
    return !lost(List.of(version)).isEmpty();
  }

  /// Opens a part of an object for reading. The catalog is asked once, here. Fails as [#stat] does,
  /// and with INVALID_RANGE.
  OpenObject open(ObjectRef ref, ByteRange range);

  /// Opens the part that `choice` picks when it sees the version. A node asks its catalog once.
  default OpenObject openChosen(ObjectRef ref, Function<ObjectInfo, ByteRange> choice) {
    ObjectInfo version = stat(ref);
    return open(version.ref(), choice.apply(version));
  }

  /// Opens a range as [#open] does, for a reader that takes one exact version in several parts.
  /// While each part follows the last within ten minutes, the version stays readable in this way,
  /// even when it is destroyed or replaced meanwhile. Only the node that gave the earlier parts
  /// knows of them.
  default OpenObject openPart(ObjectRef version, ByteRange range) {
    return open(version, range);
  }

  /// Opens a range as [#open] does, in a way that gives [OpenObject#stats] where that is possible.
  default OpenObject openWithStats(ObjectRef ref, ByteRange range) {
    return open(ref, range);
  }

  /// Writes a part of an object to `sink`, as [OpenObject#writeTo].
  ///
  /// @return the version that was read
  default ObjectInfo get(ObjectRef ref, ByteRange range, OutputStream sink) {
    try (OpenObject object = open(ref, range)) {
      object.writeTo(sink);
      return object.info();
    }
  }

  /// Returns one page of a bucket's contents, ordered by key.
  ListPage list(ListRequest request);

  /// All versions of exactly one key, newest first. Fails with NO_SUCH_KEY when there is none. The
  /// list holds them all in memory, and [#streamVersions] does not.
  List<VersionInfo> versions(BucketName bucket, ObjectKey key);

  /// A page of the versions of one key, newest first. Fails with NO_SUCH_KEY when a first page
  /// would be empty.
  ///
  /// @param after the last version of the page before. When it was destroyed meanwhile, the page
  ///   begins with the newest version again
  /// @param limit 1 to 1,000
  default Page<VersionInfo> versions(
      BucketName bucket, ObjectKey key, Optional<VersionId> after, int limit) {
    List<VersionInfo> all = versions(bucket, key);
    int passed = after.map(all.stream().map(VersionInfo::id).toList()::indexOf).orElse(-1);
    return Page.first(all.stream().skip(passed + 1L), limit);
  }

  /// The versions of one key, newest first, each once. The stream reads one page at a time. Fails
  /// with NO_SUCH_KEY when there is none.
  default Stream<VersionInfo> streamVersions(BucketName bucket, ObjectKey key) {
    return Page.<VersionInfo>stream(last -> {
      Page<VersionInfo> page =
          versions(bucket, key, last.map(VersionInfo::id), Limits.PAGE_ENTRIES);
      while (last.isPresent()) {
        List<VersionInfo> older =
            page.entries().stream().filter(one -> one.sequence() < last.get().sequence()).toList();
        if (page.last() || !older.isEmpty()) {
          return new Page<>(older, page.last());
        }
        page =
            versions(bucket, key, Optional.of(page.entries().getLast().id()), Limits.PAGE_ENTRIES);
      }
      return page;
    });
  }

  /// Adds a delete marker. Fails with NO_SUCH_KEY when there is no such key, or it is deleted
  /// already. In an unversioned bucket it removes the version for good, and the marker is not
  /// stored.
  default DeleteMarker delete(BucketName bucket, ObjectKey key) {
    return delete(bucket, key, Optional.empty());
  }

  /// Deletes a key as [#delete(BucketName, ObjectKey)] does, but fails with INPUT_CHANGED when
  /// `current` is given and is not the current version.
  DeleteMarker delete(BucketName bucket, ObjectKey key, Optional<VersionId> current);

  /// Removes for good the one version that `ref` names.
  void destroy(ObjectRef ref);

  /// Makes a new version with the bytes of `source`, by reference. Copying an older version onto
  /// its own key restores it.
  default ObjectInfo copy(ObjectRef source, BucketName bucket, ObjectKey key) {
    return copy(source, bucket, key, Optional.empty());
  }

  /// Makes a new version with the bytes of `source`, by reference. It gets the attributes `file` if
  /// they are given, and otherwise the source's.
  ObjectInfo copy(
      ObjectRef source, BucketName bucket, ObjectKey key, Optional<FileAttributes> file);

  /// Copies the current version of a file and deletes its key, so earlier versions stay at the old
  /// name. The copy replaces a file of the new name, as a put does. A node does both in one step.
  /// The default takes two, and so does a node that must write the bytes again, or whose cluster
  /// has not finished its upgrade.
  ///
  /// @param current names its version; INPUT_CHANGED when that is not the newest
  default ObjectInfo move(ObjectRef current, BucketName bucket, ObjectKey key) {
    ObjectInfo copy = copy(current, bucket, key);
    var _ = delete(current.bucket(), current.key(), current.version());
    return copy;
  }

  /// Makes a new version with the same bytes and other attributes. Fails with INPUT_CHANGED when
  /// `current` does not name the newest version. The default, like a node of release 0.2, does not
  /// check that.
  default ObjectInfo setAttributes(ObjectRef current, FileAttributes file) {
    return copy(current, current.bucket(), current.key(), Optional.of(file));
  }

  /// Copies an earlier version onto its own key, without hiding a version that the caller has not
  /// seen. A node decides this in one step; the default looks first, and then copies.
  ///
  /// @param current the newest version or delete marker of the key; INPUT_CHANGED when it is not
  default ObjectInfo restore(ObjectRef earlier, VersionId current) {
    if (!versions(earlier.bucket(), earlier.key()).getFirst().id().equals(current)) {
      throw Missing.changed(earlier.bucket(), earlier.key());
    }
    return copy(earlier, earlier.bucket(), earlier.key());
  }
}
