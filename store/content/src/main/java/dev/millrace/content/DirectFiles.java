package dev.millrace.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.client.FileBody;
import dev.millrace.client.Files;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.ForwardingFiles;
import dev.millrace.client.OpenObject;
import dev.millrace.client.Plans;
import dev.millrace.client.SparseFiles;
import dev.millrace.content.EncryptedContentWriter.Parts;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.model.catalog.Page;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A `Files` implementation for a client outside the cluster, which transfers large files directly
/// to and from the storage nodes. For each such transfer it asks a *gateway* (a node that serves
/// clients) for a plan ([Plans]), which lists the nodes, access tokens and encryption key to use.
/// Everything else goes through the gateway. So does a transfer whose plan fails, if the gateway
/// may still succeed, and so does `openPart`, whose ranges are too short to be worth a plan.
/// Thread-safe.
public final class DirectFiles extends ForwardingFiles {
  /// The size from which a direct transfer is worth the cost of a plan and extra connections.
  public static final long WORTHWHILE_BYTES = 2L * Limits.CHUNK_BYTES;

  private final Files gateway;
  private final Plans plans;
  private final long minDirectBytes;

  @GuardedBy("this")
  private @Nullable Parts parts;

  /// @param minDirectBytes the smallest transfer that uses a plan, or `Long.MAX_VALUE` if none
  ///   should. [#openWithStats] ignores it
  public DirectFiles(Files gateway, Plans plans, long minDirectBytes) {
    this.gateway = gateway;
    this.plans = plans;
    this.minDirectBytes = minDirectBytes;
  }

  @Override
  protected Files delegate() {
    return gateway;
  }

  @Override
  public Files batching() {
    return new DirectFiles(gateway.batching(), plans, minDirectBytes);
  }

  /// Returns the resources that all transfers share. They are created on first use, since most
  /// commands transfer nothing.
  private synchronized Parts parts() {
    if (parts == null) {
      Clock clock = Clock.system();
      parts =
          EncryptedContentStore.parts(
              EncryptedContentStore.newPool(), new IdSource(clock, new SecureRandom()), clock);
    }
    return parts;
  }

  /// Whether a direct transfer that failed with this error may succeed through a gateway.
  static boolean gatewayMayHelp(MillraceException failure) {
    return switch (failure.code()) {
      case UNSUPPORTED, UNAVAILABLE, TIMEOUT, BUSY, TOO_LARGE, CHUNK_GONE -> true;
      default -> false;
    };
  }

  /// Uses a plan only for a large file that can be rewound, so that it can be resent through the
  /// gateway.
  @Override
  public ObjectInfo put(PutRequest request, InputStream body) {
    if (request.expectedBytes().orElse(0L) < minDirectBytes
        || !(body instanceof FileBody file)
        || !file.rewind()) {
      return gateway.put(request, body);
    }
    // Use the same version id for the direct attempt and for the fallback through the gateway. If
    // the direct attempt succeeded but its response was lost, the file is then stored only once.
    PutRequest withVersionId =
        request.as(request.version().orElseGet(() -> new VersionId(parts().ids().timeOrdered())));
    // If the put stores file attributes, also record whether the file is sparse.
    if (!request.file().equals(FileAttributes.NONE)) {
      withVersionId =
          withVersionId.with(request.file().withSparse(SparseFiles.hasHoles(file.path())));
    }
    try {
      return new PlannedPut(plans, plans.write(withVersionId)).run(parts(), withVersionId, body);
    } catch (MillraceException e) {
      if (!gatewayMayHelp(e) || !file.rewind()) {
        throw e;
      }
      return gateway.put(withVersionId, body);
    }
  }

  /// Needs only one request: the gateway responds with either a plan or the bytes.
  @Override
  public OpenObject open(ObjectRef ref, ByteRange range) {
    return open(ref, range, minDirectBytes);
  }

  private OpenObject open(ObjectRef ref, ByteRange range, long minBytesForPlan) {
    return switch (plans.open(ref, range, minBytesForPlan)) {
      case Plans.Opened.Relayed(OpenObject object) -> object;
      case Plans.Opened.Planned(Plans.ReadPlan plan) ->
          new PlannedObject(
              gateway, plans, parts().pool(), plan, range.resolve(plan.version().sizeBytes()));
    };
  }

  /// Asks for a plan for even a single byte, because only a direct read collects statistics.
  @Override
  public OpenObject openWithStats(ObjectRef ref, ByteRange range) {
    return open(ref, range, /* minBytesForPlan= */ 1);
  }

  @Override
  public List<ObjectRef> lost(List<ObjectRef> versions) {
    return gateway.lost(versions);
  }

  @Override
  public Page<VersionInfo> versions(
      BucketName bucket, ObjectKey key, Optional<VersionId> after, int limit) {
    return gateway.versions(bucket, key, after, limit);
  }

  @Override
  public DeleteMarker delete(BucketName bucket, ObjectKey key, Optional<VersionId> current) {
    return gateway.delete(bucket, key, current);
  }

  @Override
  public ObjectInfo copy(
      ObjectRef source, BucketName bucket, ObjectKey key, Optional<FileAttributes> file) {
    return gateway.copy(source, bucket, key, file);
  }

  @Override
  public ObjectInfo move(ObjectRef current, BucketName bucket, ObjectKey key) {
    return gateway.move(current, bucket, key);
  }

  @Override
  public List<VersionId> moveFolder(BucketName bucket, String from, String to) {
    return gateway.moveFolder(bucket, from, to);
  }

  @Override
  public ObjectInfo setAttributes(ObjectRef current, FileAttributes file) {
    return gateway.setAttributes(current, file);
  }

  @Override
  public ObjectInfo restore(ObjectRef earlier, VersionId current) {
    return gateway.restore(earlier, current);
  }
}
