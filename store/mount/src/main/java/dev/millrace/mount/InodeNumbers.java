package dev.millrace.mount;

import dev.millrace.base.LruMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Assigns the `st_ino` of the files in a writable [Mount]. The numbers of [KnownPaths] can't be
/// used, because they differ between the two names of a hard link, which `git clone` rejects.
/// Thread-safe.
///
/// By default, a path's number is a hash of its file name and its parent folder's inode number.
/// This hash is called the path's *slot*. Only the exceptions are stored, keyed by slot: after a
/// rename, the new name keeps the old number, and after a removal, the name gets a fresh number.
/// Because a renamed folder keeps its number, the files in it keep theirs too.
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

  /// Returns a path's inode number. The mount emulates a hard link with a copy of the file. That
  /// copy shows its source's number until the attributes of the two differ.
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

  /// Records a hard link. If `from` is itself a link, `to` gets the same original source.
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
