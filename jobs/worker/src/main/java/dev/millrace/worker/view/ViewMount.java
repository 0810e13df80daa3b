package dev.millrace.worker.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.mount.Entry;
import dev.millrace.mount.Errno;
import dev.millrace.mount.FileTree;
import dev.millrace.mount.Mount;
import dev.millrace.mount.MountPoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one FUSE mount of a worker. Each [View] is a folder in it. Its root lists nothing, and a
/// sandbox gets only the folders of its run. Thread-safe.
final class ViewMount implements FileTree, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ViewMount.class);

  /// How long a mount that was refused is not tried again.
  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private final MountPoint point;
  private final Map<String, View> views = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private @Nullable Mount mount;

  @GuardedBy("this")
  private long nextTryNanos = Clock.system().nanoTime();

  ViewMount(MountPoint point) {
    this.point = point;
  }

  /// Shows a view until it is hidden. Mounts at the first call.
  ///
  /// @param name never used before, because the kernel remembers what it has seen
  /// @return its folder; absent when FUSE does not work
  synchronized Optional<Path> add(String name, View view) {
    if (!mounted() && (Clock.system().nanoTime() - nextTryNanos < 0 || mount().isPresent())) {
      return Optional.empty();
    }
    views.put(name, view);
    return Optional.of(point.path().resolve(name));
  }

  void hide(String name) {
    views.remove(name);
  }

  /// Tries whether FUSE works, and returns the reason when it does not.
  synchronized Optional<MillraceException> test() {
    if (mounted()) {
      return Optional.empty();
    }
    Optional<MillraceException> refusal = mount();
    close();
    return refusal;
  }

  @GuardedBy("this")
  private boolean mounted() {
    return mount != null && mount.mounted();
  }

  @GuardedBy("this")
  private Optional<MillraceException> mount() {
    close();
    try {
      mount = Mount.start(this, point, Mount.Use.COMMANDS, ViewMount::log);
      nextTryNanos = Clock.system().nanoTime();
      return Optional.empty();
    } catch (MillraceException e) {
      LOG.warn("event=fuse-unavailable reason=\"{}\"", e.getMessage());
      nextTryNanos = Clock.system().nanoTime() + RETRY_AFTER.toNanos();
      return Optional.of(e);
    }
  }

  /// The tasks report all other failures.
  private static void log(MillraceException failure) {
    if (failure.code() == ErrorCode.BUG) {
      LOG.error("event=view-failed reason=\"{}\"", failure.getMessage(), failure);
    }
  }

  @Override
  public Entry stat(String path) {
    return path.isEmpty() ? View.FOLDER : view(path).stat(inside(path));
  }

  @Override
  public Map<String, Entry.Kind> list(String folder) {
    return folder.isEmpty() ? Map.of() : view(folder).list(inside(folder));
  }

  @Override
  public Handle openToRead(String path) {
    return view(path).openToRead(inside(path));
  }

  private View view(String path) {
    View view = views.get(path.split("/", 2)[0]);
    if (view == null) {
      throw Errno.ENOENT.refusal();
    }
    return view;
  }

  private static String inside(String path) {
    int slash = path.indexOf('/');
    return slash < 0 ? "" : path.substring(slash + 1);
  }

  /// Unmounts. A later view mounts again.
  @Override
  public synchronized void close() {
    if (mount != null) {
      mount.close();
      mount = null;
    }
  }
}
