package dev.millrace.mount;

import static dev.millrace.mount.Errno.EBADF;
import static dev.millrace.mount.Errno.EINVAL;
import static dev.millrace.mount.Errno.EROFS;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;

/// What a [Mount] shows. A path has no `/` at its ends, and that of the root is empty. The kernel
/// has checked the folders of a path, and that a new name is free.
///
/// Thread-safe. Every call ends by a deadline. It fails with an [Errno.Refusal] or a
/// `MillraceException`. The defaults are those of a tree that can't be changed.
public interface FileTree {
  Entry stat(String path);

  /// The names in a folder.
  Map<String, Entry.Kind> list(String folder);

  Handle openToRead(String path);

  /// The path to which a symbolic link leads, as bytes.
  default byte[] readLink(String path) {
    throw EINVAL.refusal();
  }

  /// Opens a file for changes. With `emptied` it loses its bytes.
  default Handle openToWrite(String path, boolean emptied) {
    throw EROFS.refusal();
  }

  default Handle create(String path, int mode) {
    throw EROFS.refusal();
  }

  default void truncate(String path, long sizeBytes) {
    throw EROFS.refusal();
  }

  default void setMode(String path, int mode) {
    throw EROFS.refusal();
  }

  default void setModified(String path, Instant modified) {
    throw EROFS.refusal();
  }

  default void makeLink(String path, String target) {
    throw EROFS.refusal();
  }

  /// Makes what stands for a hard link: a second file with the same bytes and attributes.
  default void duplicate(String from, String to) {
    throw EROFS.refusal();
  }

  /// Makes a folder, a named pipe or a socket. By default there are only folders, without a mode.
  default void make(String path, Entry.Kind kind, int mode) {
    if (kind != Entry.Kind.FOLDER) {
      throw Errno.EPERM.refusal();
    }
    makeFolder(path);
  }

  default void makeFolder(String path) {
    throw EROFS.refusal();
  }

  default void removeFolder(String path) {
    throw EROFS.refusal();
  }

  default void remove(String path) {
    throw EROFS.refusal();
  }

  /// Removes a file that is open. Until it is closed, calls name it by `hidden`.
  default void removeOpen(String path, String hidden) {
    throw EROFS.refusal();
  }

  default void rename(String from, String to) {
    throw EROFS.refusal();
  }

  /// The room for files that are being written.
  default long freeBytes() {
    return 0;
  }

  /// One `open` of a file.
  interface Handle extends AutoCloseable {
    /// Fills `target`, unless the file ends before.
    void read(ByteBuffer target, long offset);

    /// Whether reads bypass the kernel's page cache (`direct_io`). That saves a copy of bytes that
    /// are read once, but every read becomes a request, and a shared `mmap` fails.
    default boolean bypassesPageCache() {
      return false;
    }

    default void write(ByteBuffer source, long offset) {
      throw EBADF.refusal();
    }

    /// Writes at the end. The kernel may know the size of an older version.
    default void append(ByteBuffer source) {
      throw EBADF.refusal();
    }

    /// Copies a range of another file to the same offset in this one, without transferring bytes.
    /// After ENOTSUP, the kernel reads and writes them instead.
    ///
    /// @return how many bytes were copied
    default long copyFrom(Handle source, long offset, long length) {
      throw Errno.ENOTSUP.refusal();
    }

    default void resize(long sizeBytes) {
      throw EBADF.refusal();
    }

    /// Describes the file, also when it has no path any more. Only a tree that can be changed is
    /// asked.
    default Entry stat() {
      throw EBADF.refusal();
    }

    /// A program closes one of its descriptors of this handle, and waits for the result.
    default void flush() {}

    /// Makes the file durable.
    default void sync() {}

    /// The last descriptor is gone. No program gets a failure of this call.
    @Override
    void close();
  }
}
