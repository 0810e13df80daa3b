package dev.millrace.mount;

import static dev.millrace.mount.Errno.ENOTSUP;
import static dev.millrace.mount.Errno.ESTALE;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/// The file handles of a [BucketTree], which presents a bucket as a FUSE mount.
///
/// All handles of one file share an [OpenFile]. It collects changes locally until it is *stored*,
/// which creates a new version in the bucket. [LocalNames] counts the references to each open file,
/// and closing a handle releases one.
final class FileHandles {
  private FileHandles() {}

  /// A file that was opened only to read.
  record Reading(OpenFile file, LocalNames local) implements FileTree.Handle {
    @Override
    public Entry stat() {
      return file.entry();
    }

    @Override
    public void read(ByteBuffer target, long offset) {
      file.read(target, offset);
    }

    @Override
    public void sync() {
      file.store();
    }

    @Override
    public void close() {
      local.release(file);
    }
  }

  /// A handle opened for writing. It rejects changes with ESTALE once the file has switched to a
  /// version that someone else stored. Thread-safe.
  static final class Writing implements FileTree.Handle {
    private final OpenFile file;
    private final LocalNames local;
    private final long generation;
    private volatile boolean hasWritten;

    /// Creates a handle.
    ///
    /// @param generation identifies the file version that this handle writes to, as returned by
    ///   [OpenFile#addWriter]
    Writing(OpenFile file, LocalNames local, long generation) {
      this.file = file;
      this.local = local;
      this.generation = generation;
    }

    @Override
    public Entry stat() {
      return file.entry();
    }

    @Override
    public void read(ByteBuffer target, long offset) {
      file.read(target, offset);
    }

    @Override
    public void write(ByteBuffer source, long offset) {
      change(() -> file.write(source, offset));
    }

    @Override
    public void append(ByteBuffer source) {
      change(() -> file.write(source, stat().sizeBytes()));
    }

    @Override
    public long copyFrom(FileTree.Handle source, long offset, long length) {
      // Copy by referring to the source's stored data, without transferring any bytes. If that
      // isn't possible, ENOTSUP tells the caller to read and write the bytes itself.
      if (!(source instanceof Reading reading)) {
        throw ENOTSUP.errnoException();
      }
      var version = reading.file().storedVersion().orElseThrow(ENOTSUP::errnoException);
      AtomicLong count = new AtomicLong();
      change(() ->
          count.set(
              file.appendShared(version, offset, length).orElseThrow(ENOTSUP::errnoException)));
      return count.get();
    }

    @Override
    public void resize(long sizeBytes) {
      change(() -> file.resize(sizeBytes));
    }

    private void change(Runnable change) {
      if (!file.runIfGenerationCurrent(generation, change)) {
        throw ESTALE.errnoException();
      }
      hasWritten = true;
    }

    @Override
    public void flush() {
      // Unlike `sync`, this doesn't store a file that has only been created or truncated.
      save(file::flush);
    }

    @Override
    public void sync() {
      save(file::store);
    }

    /// Runs `save`, unless the file has switched to a version that someone else stored. In that
    /// case, a handle that has written fails with ESTALE, and any other handle does nothing. Every
    /// writer therefore learns of a conflict, even if another process's `close` detected it first.
    private void save(Runnable save) {
      if (!file.runIfGenerationCurrent(generation, save) && hasWritten) {
        throw ESTALE.errnoException();
      }
    }

    @Override
    public void close() {
      try {
        file.removeWriter();
      } finally {
        local.release(file);
      }
    }
  }
}
