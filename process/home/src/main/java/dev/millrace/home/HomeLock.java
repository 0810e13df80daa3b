package dev.millrace.home;

import dev.millrace.base.MillraceException;
import dev.millrace.base.ProcessLock;
import dev.millrace.base.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The lock that lets only one process at a time open a home (a node's data directory).
final class HomeLock implements AutoCloseable {
  private final Path file;
  private final ProcessLock lock;

  private HomeLock(Path file, ProcessLock lock) {
    this.file = file;
    this.lock = lock;
  }

  /// Takes the lock without waiting.
  ///
  /// @return empty if another process, or this process, already holds the lock
  /// @throws MillraceException ACCESS_DENIED, READ_ONLY, IO_ERROR
  static Optional<HomeLock> acquire(Path file) {
    try {
      return ProcessLock.tryAcquire(file).map(lock -> new HomeLock(file, lock));
    } catch (IOException e) {
      throw HomeFiles.failure("lock", file, e);
    }
  }

  /// Waits for the lock.
  ///
  /// @param keepWaiting polled to decide whether to keep waiting
  /// @return empty if `keepWaiting` returned false
  /// @throws MillraceException ACCESS_DENIED, READ_ONLY, IO_ERROR, INTERRUPTED
  static Optional<HomeLock> await(Path file, BooleanSupplier keepWaiting) {
    try {
      return ProcessLock.await(file, keepWaiting).map(lock -> new HomeLock(file, lock));
    } catch (IOException e) {
      throw HomeFiles.failure("lock", file, e);
    } catch (InterruptedException e) {
      throw Waits.interrupted("home " + file.getParent() + ": interrupted: try again", e);
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw HomeFiles.failure("unlock", file, e);
    }
  }
}
