package dev.millrace.mount;

import dev.millrace.base.LruMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Assigns inode numbers in a writable mount. libfuse's own numbers differ between the two names of
/// a hard link, which `git clone` rejects. Thread-safe.
///
/// A path's default number, its *slot*, is a hash of the file name and the folder's inode number.
/// Only exceptions are stored: after a rename, the new name keeps the old number, and after a
/// removal, the name gets a fresh number. The files in a renamed folder therefore keep their
/// numbers too.
final class InodeNumbers {
  private static final int MAX_CHANGES = 100_000;
  private static final long ROOT = 1;

  private final FileTree tree;
  private final AtomicLong lastFresh = new AtomicLong(ROOT);
  private final LruMap<Long, Long> overrides = new LruMap<>(MAX_CHANGES);

  /// The source path of each hard link, keyed by the link's own inode number.
  private final LruMap<Long, String> linkSources = new LruMap<>(MAX_CHANGES);

  InodeNumbers(FileTree tree) {
    this.tree = tree;
  }

  /// Returns a path's inode number. A hard link shares its source's number until either of them
  /// changes.
  long inodeOf(String path) {
    long pathNumber = numberIgnoringLinks(path);
    Optional<String> source = linkSources.get(pathNumber);
    if (source.isPresent() && haveSameAttributes(source.get(), path)) {
      return numberIgnoringLinks(source.get());
    }
    linkSources.remove(pathNumber);
    return pathNumber;
  }

  private boolean haveSameAttributes(String one, String other) {
    try {
      return tree.stat(one).equals(tree.stat(other));
    } catch (Errno.ErrnoException _) {
      return false;
    }
  }

  void linked(String from, String to) {
    linkSources.put(
        numberIgnoringLinks(to), linkSources.get(numberIgnoringLinks(from)).orElse(from));
  }

  void renamed(String from, String to) {
    overrides.put(slot(to), numberIgnoringLinks(from));
    removed(from);
  }

  /// Records a removal, so that the next file with this name gets a different number.
  void removed(String path) {
    overrides.put(slot(path), lastFresh.incrementAndGet());
  }

  private long numberIgnoringLinks(String path) {
    if (path.isEmpty()) {
      return ROOT;
    }
    long slot = slot(path);
    return overrides.get(slot).orElse(slot);
  }

  private long slot(String path) {
    return TreePaths.hash(
        numberIgnoringLinks(TreePaths.parent(path)) + "/" + TreePaths.fileName(path));
  }
}
