package dev.millrace.worker.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.mount.FileTree;
import dev.millrace.mount.Mount;
import dev.millrace.mount.MountPoint;
import dev.millrace.mount.Owner;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A worker's FUSE mount, which is created when a command first needs it. Thread-safe.
final class LazyMount implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LazyMount.class);

  /// How long to wait before retrying a failed mount.
  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private final FileTree tree;
  private final MountPoint point;
  private final Mount.Use use;
  private final Supplier<Owner> owner;
  private final Consumer<Optional<String>> mountResultListener;

  @GuardedBy("this")
  private @Nullable Mount mount;

  @GuardedBy("this")
  private int generation;

  @GuardedBy("this")
  private long nextTryNanos = Clock.system().nanoTime();

  /// @param mountResultListener receives the reason for each failed mount, and empty for each
  ///   successful one
  LazyMount(
      FileTree tree,
      MountPoint point,
      Mount.Use use,
      Supplier<Owner> owner,
      Consumer<Optional<String>> mountResultListener) {
    this.mountResultListener = mountResultListener;
    this.tree = tree;
    this.point = point;
    this.use = use;
    this.owner = owner;
  }

  /// Mounts the file system if it isn't mounted yet. Returns false if mounting fails, or if it
  /// failed less than `RETRY_AFTER` ago.
  synchronized boolean ensureMounted() {
    return mounted() || (Clock.system().nanoTime() - nextTryNanos >= 0 && mount().isEmpty());
  }

  /// The number of successful mounts so far.
  synchronized int generation() {
    return generation;
  }

  /// See [Mount#forget].
  synchronized void forget(String folder) {
    if (mount != null) {
      mount.forget(folder);
    }
  }

  /// Tests whether FUSE works, and returns the error if it doesn't. A mount that was made only for
  /// this test is removed again.
  synchronized Optional<MillraceException> test() {
    if (mounted()) {
      return Optional.empty();
    }
    Optional<MillraceException> error = mount();
    close();
    return error;
  }

  @GuardedBy("this")
  private boolean mounted() {
    return mount != null && mount.mounted();
  }

  /// Tries to mount the file system. Returns the error, or empty on success.
  @GuardedBy("this")
  private Optional<MillraceException> mount() {
    close();
    try {
      mount = Mount.start(tree, point, use, owner, LazyMount::log);
      generation++;
      mountResultListener.accept(Optional.empty());
      nextTryNanos = Clock.system().nanoTime();
      return Optional.empty();
    } catch (MillraceException e) {
      LOG.warn("event=fuse-unavailable reason=\"{}\"", e.getMessage());
      nextTryNanos = Clock.system().nanoTime() + RETRY_AFTER.toNanos();
      mountResultListener.accept(Optional.of(String.valueOf(e.getMessage())));
      return Optional.of(e);
    }
  }

  /// Logs only bugs, because the tasks report all other failures.
  private static void log(MillraceException failure) {
    if (failure.code() == ErrorCode.BUG) {
      LOG.error("event=view-failed reason=\"{}\"", failure.getMessage(), failure);
    }
  }

  /// Unmounts, until the next call of [#ensureMounted].
  @Override
  public synchronized void close() {
    if (mount != null) {
      mount.close();
      mount = null;
    }
  }
}
