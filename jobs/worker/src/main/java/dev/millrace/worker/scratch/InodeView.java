package dev.millrace.worker.scratch;

import dev.millrace.mount.Entry;
import dev.millrace.program.StoredFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// A view of an inode that lets the worker read a [ScratchTree] directly, without the mount, before
/// or after the command runs.
final class InodeView implements TreeEntry {
  private final ScratchTree tree;
  private final Inode inode;

  InodeView(ScratchTree tree, Inode inode) {
    this.tree = tree;
    this.inode = inode;
  }

  @Override
  public Entry entry() {
    return tree.entry(inode);
  }

  @Override
  public Entry.Kind kind() {
    return inode.kind;
  }

  @Override
  public Map<String, TreeEntry> children() {
    Map<String, TreeEntry> found = new LinkedHashMap<>();
    tree.copyOfChildren(inode).forEach((name, it) -> found.put(name, new InodeView(tree, it)));
    return found;
  }

  @Override
  public Optional<TreeEntry> child(String name) {
    return tree.child(inode, name).map(it -> new InodeView(tree, it));
  }

  /// Returns the entry in the store that has the same contents, if one is known. It is either the
  /// unchanged origin, or a file's finished upload.
  @Override
  public Optional<StoredFile> storedEquivalent() {
    return inode.kind == Entry.Kind.FILE
        ? inode.content.finishUploadAndGetStored()
        : tree.unchangedOrigin(inode);
  }

  @Override
  public boolean extendsMissing() {
    return inode.path().equals(inode.createdIfMissingAt);
  }

  @Override
  public void transferTo(long offset, long length, OutputStream sink) {
    if (inode.kind != Entry.Kind.LINK) {
      inode.content.transferTo(offset, length, sink);
      return;
    }
    try {
      sink.write(tree.target(inode), (int) offset, (int) length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
