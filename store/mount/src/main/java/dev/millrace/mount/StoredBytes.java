package dev.millrace.mount;

import dev.millrace.mount.StoredFolder.Found;
import java.nio.ByteBuffer;

/// The bytes of one stored version, read through the cache. Thread-safe.
final class StoredBytes implements FileTree.Handle {
  private final FileTree.Handle blocks;
  private volatile Found.File source;

  StoredBytes(StoredFolder store, BlockCache cache, Found.File version) {
    this.source = version;
    this.blocks =
        cache.open(
            version.sizeBytes(),
            (offset, length, sink) -> store.read(source, offset, length, sink));
  }

  /// Switches to another version with the same contents. This is needed because, in an unversioned
  /// bucket, a rename or a change of attributes destroys the original version.
  void follow(Found.File copy) {
    source = copy;
  }

  @Override
  public void read(ByteBuffer target, long offset) {
    blocks.read(target, offset);
  }

  @Override
  public void close() {
    blocks.close();
  }
}
