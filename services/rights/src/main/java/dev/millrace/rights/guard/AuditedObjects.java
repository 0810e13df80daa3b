package dev.millrace.rights.guard;

import dev.millrace.base.Bytes;
import dev.millrace.client.MultipartUpload;
import dev.millrace.client.ObjectStore;
import dev.millrace.client.OpenObject;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.model.catalog.Amendment;
import dev.millrace.model.catalog.ObjectCondition;
import dev.millrace.model.catalog.Page;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// An `ObjectStore` decorator that records the S3 endpoint's changes and downloads in the audit
/// log. Thread-safe.
///
/// Separately, a bucket can have a *change feed*, which lists the files that were added or deleted.
/// The [AuditTrail] tells the feed who made such a change.
///
/// @param trail writes the audit log entries for the current caller
/// @param detailsLookup looks up the facts about a file that an entry needs
record AuditedObjects(ObjectStore objects, AuditTrail trail, AuditDetailsLookup detailsLookup)
    implements ObjectStore {
  @Override
  public Bucket createBucket(BucketName name, BucketSettings settings) {
    Bucket bucket = objects.createBucket(name, settings);
    trail.recordBucketCreation(name);
    return bucket;
  }

  @Override
  public Bucket bucket(BucketName name) {
    return objects.bucket(name);
  }

  @Override
  public Bucket configure(BucketName name, UnaryOperator<BucketSettings> change) {
    Bucket bucket = objects.configure(name, change);
    trail.recordAdminAction("configure-bucket", name + " " + bucket.settings());
    return bucket;
  }

  @Override
  public ObjectInfo put(NewObject object, Body body, ObjectCondition condition) {
    // A body with a `source` is read from another version, so the feed reports it as a copy.
    Supplier<ObjectInfo> upload = () -> trail.upload(() -> objects.put(object, body, condition));
    return body.source().isPresent() ? trail.asCopy(upload) : upload.get();
  }

  @Override
  public ObjectInfo copy(ObjectRef source, NewObject object, ObjectCondition condition) {
    return trail.copy(source, () -> objects.copy(source, object, condition));
  }

  @Override
  public Found find(ObjectRef ref) {
    Found found = objects.find(ref);
    return new Found() {
      @Override
      public VersionInfo info() {
        return found.info();
      }

      @Override
      public OpenObject open(ByteRange range, Optional<Bytes> customerKey) {
        return trail.auditingDownloads(found.open(range, customerKey));
      }

      @Override
      public InputStream stream(ByteRange range, Optional<Bytes> customerKey) {
        if (found.info() instanceof ObjectInfo version) {
          trail.recordDownload(version);
        }
        return found.stream(range, customerKey);
      }
    };
  }

  @Override
  public Deleted delete(ObjectRef ref, ObjectCondition condition, boolean bypassGovernance) {
    // The log has three actions. `delete` only hides a file behind a delete marker, `restore`
    // removes the marker that hid it, and `destroy` permanently removes any other version or
    // marker. Whether this is a restore must be looked up while the marker still exists.
    boolean restores = detailsLookup.hidesFile(ref);
    Deleted deleted = trail.origin().call(() -> objects.delete(ref, condition, bypassGovernance));
    switch (deleted.what()) {
      case NOTHING -> {}
      case MARKER_REMOVED -> trail.recordAction(restores ? "restore" : "destroy", ref);
      // `bypassGovernance` overrides an S3 object lock in governance mode.
      case VERSION_REMOVED ->
          trail.recordAction("destroy", ref + (bypassGovernance ? " bypassing governance" : ""));
      case MARKER_ADDED, NULL_MARKER_ADDED ->
          trail.recordAction(
              "delete", new ObjectRef(ref.bucket(), ref.key(), Optional.of(deleted.marker())));
    }
    return deleted;
  }

  @Override
  public ObjectInfo amend(ObjectRef ref, Amendment amendment) {
    ObjectInfo version = objects.amend(ref, amendment);
    switch (amendment) {
      case Amendment.Tags _ -> trail.recordAction("tag", version.ref());
      case Amendment.Acl _ -> trail.recordAction("set-acl", version.ref());
      case Amendment.Retain _, Amendment.LegalHold _ ->
          trail.recordAction("set-lock", version.ref() + " " + amendment);
    }
    return version;
  }

  @Override
  public MultipartUpload begin(NewObject object) {
    return new AuditedUpload(objects.begin(object), trail);
  }

  @Override
  public MultipartUpload upload(BucketName bucket, ObjectKey key, VersionId id) {
    return new AuditedUpload(objects.upload(bucket, key, id), trail);
  }

  @Override
  public Page<ListedUpload> uploads(
      BucketName bucket, String prefix, Optional<ListRequest.Cursor> after, int limit) {
    return objects.uploads(bucket, prefix, after, limit);
  }

  /// A multipart upload whose completion is audited. Individual parts and aborts are not.
  private record AuditedUpload(MultipartUpload upload, AuditTrail trail)
      implements MultipartUpload {
    @Override
    public VersionId id() {
      return upload.id();
    }

    @Override
    public ObjectDetails details() {
      return upload.details();
    }

    @Override
    public Part put(int number, Body body, Optional<Bytes> customerKey) {
      return upload.put(number, body, customerKey);
    }

    @Override
    public Page<Part> parts(int after, int limit) {
      return upload.parts(after, limit);
    }

    @Override
    public ObjectInfo complete(
        List<Integer> numbers, Function<List<Part>, Whole> check, ObjectCondition condition) {
      return trail.upload(() -> upload.complete(numbers, check, condition));
    }

    @Override
    public void abort() {
      upload.abort();
    }
  }
}
