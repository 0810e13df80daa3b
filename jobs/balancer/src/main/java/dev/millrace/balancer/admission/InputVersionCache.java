package dev.millrace.balancer.admission;

import dev.millrace.model.EachNames;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Caches the catalog entries that were looked up while resolving a request's inputs to exact
/// versions, because running the job needs the same data. It also records which inputs are symbolic
/// links, for a warning. Holds at most [InputContents#MAX_CACHED_BYTES]. Several threads may read
/// it once nothing more is being added.
final class InputVersionCache {
  private final Map<ObjectRef, Stored> cache = new HashMap<>();
  private final Set<String> links = new HashSet<>();
  private long keptBytes;

  /// Caches a version if the size limit allows.
  ///
  /// @return a reference to this exact version
  ObjectRef add(StoredVersion version) {
    ObjectRef ref = recordIfSymlink(version);
    keptBytes += InputContents.weightBytes(version.stored());
    if (keptBytes <= InputContents.MAX_CACHED_BYTES) {
      cache.put(ref, version.stored());
    }
    return ref;
  }

  /// Records whether a version is a symbolic link, and returns a reference to this exact version.
  ObjectRef recordIfSymlink(StoredVersion version) {
    return recordIfSymlink(ObjectRef.of(version), version.stored().file());
  }

  ObjectRef recordIfSymlink(ObjectRef ref, FileAttributes file) {
    if (file.link()) {
      links.add(ref.bucket() + "/" + ref.key());
    }
    return ref;
  }

  /// Returns a warning that lists the symbolic links, if there are any.
  Optional<String> symlinkWarning() {
    return links.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "symbolic links are not followed, so the program reads only the path in %s: specify the files they point to, or copy those with 'millrace cp'"
                .formatted(EachNames.listed(links)));
  }

  Optional<Stored> get(ObjectRef ref) {
    return Optional.ofNullable(cache.get(ref));
  }
}
