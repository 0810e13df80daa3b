package dev.millrace.worker.scratch;

import dev.millrace.mount.Entry;
import dev.millrace.mount.SharingKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A file, link or folder in a command's temporary file system, a [ScratchTree]. The tree's lock
/// guards the fields that aren't volatile.
final class Inode {
  /// The heap used by an inode and its folder entry, excluding their strings.
  private static final int ENTRY_BYTES = 384;

  final int number;
  final Entry.Kind kind;
  final Map<String, Inode> children;

  /// The bytes of a file. They have their own lock.
  final FileContent content;

  /// The file, link or folder in the store that this inode began as. Null if it was created in this
  /// tree, or if the command has opened it with truncation.
  @Nullable TreeEntry origin;

  /// Identifies the stored file that this inode began as, if other trees may share it.
  Optional<SharingKey> sharingKey = Optional.empty();

  /// Whether [#children] or [#target] must still be read from [#origin].
  boolean contentsPending;

  /// Whether [#mode] and [#modified] must still be read from [#origin].
  boolean attributesPending;

  /// The inode's most recent parent folder and name. The root is its own parent.
  volatile Inode parent = this;

  volatile String name = "";

  /// Where a symbolic link leads.
  String target = "";

  boolean readOnly;

  /// Whether this is a temporary folder, or an otherwise empty one on the way to a mount point.
  boolean placeholder;

  /// The path at which a program created this file, if it would have kept an existing one.
  volatile @Nullable String createdIfMissingAt;

  /// Whether this is in a writable attachment, so that the files created in it will be published.
  boolean published;

  /// Whether this file counts towards the limit on new files.
  boolean counted;

  /// Whether this is a mount point or a folder above one, which can't be removed or renamed.
  boolean pinned;

  int mode;
  volatile Instant modified;

  /// Whether the kernel has set [#modified] since the file was last opened for writing. It knows
  /// when the program wrote, whereas the tree only sees when the bytes were flushed.
  boolean timeFromKernel;

  /// The number of names (hard links) that refer to this inode.
  int links;

  /// The number of open file handles.
  int handles;

  /// The FUSE lookup count: how many times the kernel has been given this inode, minus the
  /// references that it has released with `forget`.
  long references;

  Inode(int number, Entry.Kind kind, int mode, Instant modified, FileContent content) {
    this.number = number;
    this.kind = kind;
    this.children = kind == Entry.Kind.FOLDER ? new TreeMap<>() : Map.of();
    this.mode = mode;
    this.modified = modified;
    this.content = content;
  }

  Entry entry() {
    long sizeBytes =
        kind == Entry.Kind.LINK && !contentsPending
            ? target.getBytes(StandardCharsets.UTF_8).length
            : content.sizeBytes();
    return new Entry(kind, sizeBytes, modified, mode, links);
  }

  /// Estimates the heap that one name of this inode uses. A link's `target` counts only if the link
  /// was created here. A stored link loads its target later, and the estimate must be the same when
  /// the name is added and removed.
  int heapBytes(String entryName) {
    int targetLength = origin == null ? target.length() : 0;
    return ENTRY_BYTES + Character.BYTES * (entryName.length() + targetLength);
  }

  /// Splits an absolute path into its names.
  static List<String> names(String path) {
    return Stream.of(path.split("/")).filter(name -> !name.isEmpty()).toList();
  }

  /// One of the inode's absolute paths. It may be out of date if the file had hard links.
  String path() {
    StringBuilder path = new StringBuilder();
    for (Inode at = this; at.parent != at; at = at.parent) {
      path.insert(0, at.name).insert(0, '/');
    }
    return path.toString();
  }
}
