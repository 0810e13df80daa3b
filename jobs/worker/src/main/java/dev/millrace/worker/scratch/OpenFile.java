package dev.millrace.worker.scratch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.MillraceException;
import dev.millrace.mount.Entry;
import dev.millrace.mount.Errno;
import dev.millrace.mount.FileTree;
import dev.millrace.mount.RandomReadCache;
import dev.millrace.program.StoredFile;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One open handle to a file in a [ScratchTree]. Thread-safe.
final class OpenFile implements FileTree.Handle {
  /// Reads ahead in one stored file.
  private record Reader(StoredFile source, FileTree.Handle blocks) {}

  private final ScratchTree tree;
  private final Inode file;
  private final ScratchSpace space;
  private final RandomReadCache cache;
  private final boolean writes;

  @GuardedBy("this")
  private @Nullable Reader reader;

  OpenFile(
      ScratchTree tree, Inode file, ScratchSpace space, RandomReadCache cache, boolean writes) {
    this.writes = writes;
    this.tree = tree;
    this.file = file;
    this.space = space;
    this.cache = cache;
  }

  @Override
  public void read(ByteBuffer target, long offset) {
    var _ = space.withStore(() -> fill(target, offset));
  }

  /// Fills `target`. `FileContent.read` does that itself if the bytes are local. Otherwise it
  /// returns the stored file, which is read here through the block cache.
  private ByteBuffer fill(ByteBuffer target, long offset) {
    int start = target.position();
    while (true) {
      Optional<StoredFile> stored = file.content.read(target.position(start), offset);
      try {
        stored.ifPresent(source -> blocks(source).read(target, offset));
        return target;
      } catch (MillraceException e) {
        // A concurrent write may have moved the bytes to local storage and discarded their upload.
        // In that case, read them again.
        if (file.content.finishUploadAndGetStored().equals(stored)) {
          throw e;
        }
      }
    }
  }

  private synchronized FileTree.Handle blocks(StoredFile source) {
    if (reader == null || !reader.source().equals(source)) {
      closeReader();
      reader = new Reader(source, cache.open(source.sizeBytes(), source::transferTo));
    }
    return reader.blocks();
  }

  private synchronized void closeReader() {
    if (reader != null) {
      reader.blocks().close();
      reader = null;
    }
  }

  @Override
  public void write(ByteBuffer source, long offset) {
    tree.writes().begin(source.remaining());
    tree.change(file, content -> content.write(source, offset, () -> tree.beginUpload(file)));
  }

  @Override
  public void writeBack(ByteBuffer source, long offset) {
    try {
      write(source, offset);
    } catch (Errno.ErrnoException e) {
      throw tree.writes().lose(e);
    }
  }

  @Override
  public void grow(long sizeBytes) {
    tree.change(file, content -> content.grow(sizeBytes));
  }

  @Override
  public boolean isEarly(long offset, int length) {
    return file.content.isEarly(offset, length);
  }

  @Override
  public void resize(long sizeBytes) {
    tree.change(file, content -> content.resize(sizeBytes));
  }

  @Override
  public Entry stat() {
    return tree.stat(file.number).entry();
  }

  @Override
  public void close() {
    closeReader();
    try {
      tree.onHandleClosed(file);
    } finally {
      if (writes) {
        tree.writes().onClosed();
      }
    }
  }
}
