package dev.millrace.catalog.state;

import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.NotFoundErrors;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.Stored;
import dev.millrace.model.VersionId;
import dev.millrace.wire.catalog.ListingRow;
import java.util.Optional;

/// Helpers that look up versions by reference, and copy them with one field changed.
final class ObjectRefs {
  private ObjectRefs() {}

  static ObjectRef of(BucketName bucket, ObjectKey key, VersionId version) {
    return new ObjectRef(bucket, key, Optional.of(version));
  }

  /// Returns the version or delete marker that `ref` specifies, or the current one if `ref` has no
  /// version id.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_BUCKET, NO_SUCH_KEY, NO_SUCH_VERSION
  static ObjectVersion find(Rows rows, ObjectRef ref) {
    Bucket bucket = rows.requireBucket(ref.bucket());
    if (ref.version().isPresent()) {
      return rows.version(bucket, ref.key(), ref.version().get())
          .orElseThrow(() -> NotFoundErrors.version(ref));
    }
    ListingRow current =
        rows.current(bucket.id(), ref.key().utf8())
            .orElseThrow(() -> NotFoundErrors.object(ref.bucket(), ref.key().value()));
    return rows.version(ref.bucket(), ref.key(), bucket.id(), current.sequence());
  }

  /// Returns a copy of `stored` that is attributed to another job. The copy has none of the
  /// original's details, such as its tags, ACL and lock.
  static Stored withProducer(Stored stored, JobId producer) {
    return new Stored(
        stored.sizeBytes(),
        stored.etag(),
        stored.content(),
        stored.key(),
        stored.metadata(),
        Optional.of(producer),
        stored.file(),
        ObjectDetails.NONE);
  }
}
