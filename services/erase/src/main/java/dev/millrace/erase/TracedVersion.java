package dev.millrace.erase;

import dev.millrace.model.BucketName;
import dev.millrace.model.ContentTag;
import dev.millrace.model.JobId;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.records.Kind;
import java.util.Optional;

/// A version related to the files being erased, with everything needed to keep tracing from it
/// after it has been destroyed.
///
/// @param storage the version's [Marks#storage]
/// @param lead how the version derives from those files. Stored records use this field name
record TracedVersion(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long createdMillis,
    ContentTag content,
    String storage,
    Optional<JobId> producer,
    Derivation lead) {
  /// The key is the [Marks#name] of the erasure's target, `/`, and the version id. If the version
  /// isn't destroyed, its record is kept so that a later erasure of the same target finds it.
  static final Kind<TracedVersion> KIND =
      new Kind<>("erasure-version", TracedVersion.class, Kind.Access.NONE);

  ObjectRef ref() {
    return new ObjectRef(bucket, key, Optional.of(id));
  }

  KeyScope name() {
    return KeyScope.of(bucket, key);
  }

  boolean untraced() {
    return lead.group() == DerivationDistance.UNTRACED;
  }

  TracedVersion with(Derivation other) {
    return new TracedVersion(bucket, key, id, createdMillis, content, storage, producer, other);
  }

  /// Returns a derivation in this version's group, whose reason is `relation` followed by this
  /// version's name.
  Derivation derivationTo(String relation) {
    return lead.because(relation + name());
  }
}
