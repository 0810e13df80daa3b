package dev.millrace.worker.scratch;

import dev.millrace.mount.Entry;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A file, link or folder in a command's temporary file system, a [ScratchTree]. The tree's lock
/// guards the fields that aren't volatile.
final class Inode {
  final int number;
  final Entry.Kind kind;
  final Map<String, Inode> children;

  /// The bytes of a file. They have their own lock.
  final FileContent content;

  /// The file, link or folder in the store that this inode began as. Null if it was created in this
  /// tree, or if the command has opened it with truncation.
  @Nullable TreeEntry origin;

  /// Whether [#children] or [#target] must still be read from [#origin].
  boolean contentsPending;

  /// Whether [#mode] and [#modified] must still be read from [#origin].
  boolean attributesPending;

  /// The inode's most recent parent folder and name. The root is its own parent.
  Inode parent = this;

  String name = "";

  /// Where a symbolic link leads.
  String target = "";

  boolean readOnly;

  /// Whether this is a mount point or a folder above one, which can't be removed or renamed.
  boolean pinned;

  int mode;
  volatile Instant modified;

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

  /// One of the inode's absolute paths. It may be out of date if the file had hard links.
  String path() {
    StringBuilder path = new StringBuilder();
    for (Inode at = this; at.parent != at; at = at.parent) {
      path.insert(0, at.name).insert(0, '/');
    }
    return path.toString();
  }
}
