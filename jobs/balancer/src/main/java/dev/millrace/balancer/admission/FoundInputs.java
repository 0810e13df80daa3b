package dev.millrace.balancer.admission;

import dev.millrace.model.ObjectRef;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// What was found when a request's inputs were fixed to their current versions: a job that is run
/// needs the same of them. Keeps at most [InputContents#KEPT_BYTES]. Several threads may read it
/// once nothing is added any more.
final class FoundInputs {
  private final Map<ObjectRef, Stored> kept = new HashMap<>();
  private long keptBytes;

  /// Keeps a version if there is room for it.
  ///
  /// @return its exact name
  ObjectRef add(StoredVersion version) {
    ObjectRef ref = ObjectRef.of(version);
    keptBytes += InputContents.weightBytes(version.stored());
    if (keptBytes <= InputContents.KEPT_BYTES) {
      kept.put(ref, version.stored());
    }
    return ref;
  }

  Optional<Stored> of(ObjectRef ref) {
    return Optional.ofNullable(kept.get(ref));
  }
}
