package dev.millrace.rights.s3;

import dev.millrace.client.Files;
import dev.millrace.client.Millrace;
import dev.millrace.client.ObjectStore;
import dev.millrace.client.OpenObject;
import dev.millrace.client.s3.S3Action;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/// The [Files] that the handler of an S3 request sees. Each call is forwarded only if the request's
/// [S3Permit] shows that a matching S3 action was authorized. Calls that no S3 handler needs are
/// always refused. Thread-safe.
record PermittedFiles(S3Permit permit) implements Files {
  @Override
  public ObjectStore objects() {
    return new PermittedObjects(permit);
  }

  @Override
  public void deleteBucket(BucketName name) {
    permit.requireOnBucket(name, S3Action.DELETE_BUCKET).files().deleteBucket(name);
  }

  @Override
  public ObjectInfo stat(ObjectRef ref) {
    ObjectInfo info =
        permit
            .requireOnVersion(ref, S3Action.GET_OBJECT_ACL, S3Action.PUT_OBJECT_ACL)
            .files()
            .stat(ref);
    permit.recordLookup(ref, info.ref());
    return info;
  }

  /// Requires that exactly this prefix was authorized, because a policy can allow one prefix and
  /// deny a longer one.
  @Override
  public ListPage list(ListRequest request) {
    S3Action action = request.allVersions() ? S3Action.LIST_BUCKET_VERSIONS : S3Action.LIST_BUCKET;
    return permit.requireOnKey(request.bucket(), request.prefix(), action).files().list(request);
  }

  @Override
  public List<ObjectRef> lost(List<ObjectRef> versions) {
    List<Millrace> backends = versions.stream().map(permit::requireListedOrReadable).toList();
    return backends.isEmpty() ? List.of() : backends.getFirst().files().lost(versions);
  }

  @Override
  public Bucket createBucket(BucketName name, Optional<StoragePolicy> policy) {
    throw permit.refusal("Files.createBucket");
  }

  @Override
  public List<Bucket> buckets() {
    throw permit.refusal("Files.buckets");
  }

  @Override
  public ObjectInfo put(PutRequest request, InputStream body) {
    throw permit.refusal("Files.put");
  }

  @Override
  public OpenObject open(ObjectRef ref, ByteRange range) {
    throw permit.refusal("Files.open");
  }

  @Override
  public List<VersionInfo> versions(BucketName bucket, ObjectKey key) {
    throw permit.refusal("Files.versions");
  }

  @Override
  public DeleteMarker delete(BucketName bucket, ObjectKey key, Optional<VersionId> current) {
    throw permit.refusal("Files.delete");
  }

  @Override
  public void destroy(ObjectRef ref) {
    throw permit.refusal("Files.destroy");
  }

  @Override
  public ObjectInfo copy(
      ObjectRef source, BucketName bucket, ObjectKey key, Optional<FileAttributes> file) {
    throw permit.refusal("Files.copy");
  }
}
