package dev.millrace.worker.scratch;

import dev.millrace.mount.Entry;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// A file or a folder in scratch, without its names and its bytes. Its [ScratchTree] guards it.
final class Inode {
  final long number;
  final Entry.Kind kind;
  final Map<String, Inode> children;

  /// Where a symbolic link leads.
  String target = "";

  int mode;
  long sizeBytes;
  Instant modified;
  int links;
  int handles;

  Inode(long number, Entry.Kind kind, int mode, Instant modified) {
    this.number = number;
    this.kind = kind;
    this.children = kind == Entry.Kind.FOLDER ? new TreeMap<>() : Map.of();
    this.mode = mode;
    this.modified = modified;
  }

  Entry entry() {
    long size =
        kind == Entry.Kind.LINK ? target.getBytes(StandardCharsets.UTF_8).length : sizeBytes;
    return new Entry(kind, size, modified, mode, Math.max(1, links));
  }
}
