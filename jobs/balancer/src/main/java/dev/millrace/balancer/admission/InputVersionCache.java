package dev.millrace.balancer.admission;

import dev.millrace.model.ObjectRef;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.SymbolicLinks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Caches the catalog entries that were looked up while resolving a request's inputs to exact
/// versions, because running the job needs the same data. It also records the symbolic links that
/// were left out. Holds at most [InputContents#MAX_CACHED_BYTES]. Several threads may read it once
/// nothing more is being added.
final class InputVersionCache {
  private final Map<ObjectRef, Stored> cache = new HashMap<>();
  private final Set<ObjectRef> links = new HashSet<>();
  private long keptBytes;

  /// Caches a version if the size limit allows.
  ///
  /// @return a reference to this exact version
  ObjectRef add(StoredVersion version) {
    ObjectRef ref = ObjectRef.of(version);
    keptBytes += InputContents.weightBytes(version.stored());
    if (keptBytes <= InputContents.MAX_CACHED_BYTES) {
      cache.put(ref, version.stored());
    }
    return ref;
  }

  /// Records a symbolic link in a folder of inputs, which the job doesn't read.
  void leaveOut(ObjectRef link) {
    links.add(ObjectRef.current(link.bucket(), link.key()));
  }

  boolean isLeftOut(ObjectRef file) {
    return links.contains(ObjectRef.current(file.bucket(), file.key()));
  }

  /// Returns a note that lists the symbolic links that were left out, if there are any.
  Optional<String> linkNote() {
    return links.isEmpty() ? Optional.empty() : Optional.of(SymbolicLinks.note(links));
  }

  Optional<Stored> get(ObjectRef ref) {
    return Optional.ofNullable(cache.get(ref));
  }
}
