package dev.millrace.worker.scratch;

import dev.millrace.mount.Entry;
import dev.millrace.mount.SharingKey;
import dev.millrace.program.StoredFile;
import java.util.Map;
import java.util.Optional;

/// A file, link or folder that can be read without a mount. It describes both what a [ScratchTree]
/// starts with and what a command leaves in it. The bytes of a link are its target. Thread-safe.
public interface TreeEntry extends StoredFile {
  /// The attributes. For a stored folder, finding them takes a request.
  Entry entry();

  default Entry.Kind kind() {
    return entry().kind();
  }

  /// The contents of a folder, by name.
  Map<String, ? extends TreeEntry> children();

  default Optional<TreeEntry> child(String name) {
    return Optional.ofNullable(children().get(name));
  }

  /// Finds an entry below this folder, without following links.
  default Optional<TreeEntry> find(String path) {
    Optional<TreeEntry> found = Optional.of(this);
    for (String name : path.split("/", -1)) {
      found = name.isEmpty() ? found : found.flatMap(folder -> folder.child(name));
    }
    return found;
  }

  /// Returns the stored entry or finished [Upload] that has exactly the same bytes, if there is
  /// one. A folder returns its stored folder as long as nothing in it can have changed.
  Optional<StoredFile> storedEquivalent();

  /// Returns the key under which other commands may share this file's cached pages, if they may.
  default Optional<SharingKey> sharingKey(boolean readOnly) {
    return Optional.empty();
  }

  /// Notes that a program has opened this file and can see its bytes.
  default void noteOpened() {}

  /// Whether a program created this file under its present name only because there was none, and
  /// would otherwise have added to the existing one, as `>>` does.
  default boolean extendsMissing() {
    return false;
  }

  @Override
  default long sizeBytes() {
    return entry().sizeBytes();
  }
}
