package dev.millrace.mount;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ProcessUser;
import dev.millrace.base.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.cryptomator.jfuse.api.Fuse;
import org.cryptomator.jfuse.api.FuseBuilder;
import org.cryptomator.jfuse.api.FuseMountFailedException;

/// A [FileTree] that is mounted on a folder with FUSE, so that ordinary programs can use its files.
/// The kernel forwards their file operations to this process. Thread-safe.
///
/// This process must not access its own mount. If it were killed during such an access, the
/// accessing thread would wait forever for the dead FUSE threads, and the process could never exit.
public final class Mount implements AutoCloseable {
  /// How long [#close] waits for libfuse, which stops only once no program is using the mount.
  private static final Duration END_WAIT = Duration.ofMillis(500);

  private static final Duration IN_USE_POLL_INTERVAL = Duration.ofMillis(50);

  /// The purpose of a mount, which determines its caching options.
  public enum Use {
    /// A user reads files that may change. The kernel revalidates on every `stat` and `open`.
    READING("ro,attr_timeout=0,entry_timeout=0"),
    /// A user reads and writes files. The kernel revalidates on every `stat` and `open`.
    WRITING("rw,attr_timeout=0,entry_timeout=0"),
    /// Job commands read files that never change, so the kernel may cache them. When the node runs
    /// as root, commands run as another user, so the mount is opened to all users (`allow_other`).
    /// The permissions of its parent folder must then keep everyone else out.
    COMMANDS("ro,kernel_cache,attr_timeout=60,entry_timeout=60"),
    /// Like [#COMMANDS], for folders whose files are replaced between two commands. The kernel must
    /// not serve one command the names or contents that it cached for another.
    COMMANDS_UNCACHED("ro,attr_timeout=0,entry_timeout=0");

    private final String options;

    Use(String options) {
      this.options = options;
    }
  }

  private final MountPoint point;
  private final FuseAdapter adapter;
  private final Fuse fuse;
  private final SlowRequests slowRequests;

  /// Tells this mount from a later one on the same folder.
  private final Optional<String> device;

  /// A helper process that unmounts the folder if this process dies.
  private final Process guard;

  private Mount(
      MountPoint point, FuseAdapter adapter, Fuse fuse, Process guard, SlowRequests slowRequests) {
    this.slowRequests = slowRequests;
    this.point = point;
    this.adapter = adapter;
    this.fuse = fuse;
    this.guard = guard;
    this.device = point.device();
  }

  /// Mounts a tree, and returns once programs can use the folder. Creates the folder if it is
  /// missing.
  ///
  /// @param onFailure receives, on any thread, the store errors that programs encounter, and a
  ///   TIMEOUT for each report of [SlowRequests]
  /// @throws MillraceException UNSUPPORTED if FUSE does not work here; PRECONDITION_FAILED or
  ///   IO_ERROR if the folder is unusable
  public static Mount start(
      FileTree tree, MountPoint point, Use use, Consumer<MillraceException> onFailure) {
    return start(tree, point, use, Owner::ofThisProcess, onFailure);
  }

  /// Mounts a tree whose files belong to `owner`. The supplier is called only if FUSE is available.
  public static Mount start(
      FileTree tree,
      MountPoint point,
      Use use,
      Supplier<Owner> owner,
      Consumer<MillraceException> onFailure) {
    FuseBuilder builder = FuseLibrary.builder();
    point.prepare();
    boolean writable = use == Use.WRITING;
    var slowRequests =
        new SlowRequests(
            Clock.system(),
            slow -> onFailure.accept(new MillraceException(ErrorCode.TIMEOUT, slow.message())));
    var adapter =
        new FuseAdapter(tree, writable, owner.get(), builder.errno(), onFailure, slowRequests);
    Process guard = point.startGuard();
    try {
      Fuse fuse = builder.build(adapter);
      if (writable) {
        // Add the operations that the jFUSE library lacks, such as `link` and `fallocate`.
        OperationTable.complete(fuse, adapter);
      }
      fuse.mount("millrace", point.path(), "-o", options(use));
      slowRequests.startWatching();
      return new Mount(point, adapter, fuse, guard, slowRequests);
    } catch (FuseMountFailedException | IllegalArgumentException | LinkageError e) {
      guard.destroyForcibly();
      throw FuseLibrary.unsupportedError(
          "the mount on " + point + " was refused (" + e.getMessage() + ")",
          "use a folder that you own; a container or service also needs permission to mount");
    }
  }

  private static String options(Use use) {
    List<String> options = new ArrayList<>(FuseLibrary.threadOptions());
    options.add("fsname=millrace,subtype=" + MountPoint.SUBTYPE);
    options.add(use.options);
    if (use != Use.READING && use != Use.WRITING && ProcessUser.isRoot()) {
      options.add("allow_other");
    }
    return String.join(",", options);
  }

  /// Whether the folder is still mounted. Someone else may unmount it.
  public boolean mounted() {
    return device.isPresent() && point.device().equals(device);
  }

  public boolean hasOpenFiles() {
    return adapter.hasOpenFiles();
  }

  /// Unmounts the folder, even while programs are using it. Their requests still reach the
  /// [FileTree]. The caller must make sure that no operation on the tree is still blocked.
  @Override
  public void close() {
    slowRequests.close();
    // The guard process does the unmounting. If the folder is already unmounted, just stop it.
    if (mounted()) {
      point.unmount(guard);
    } else {
      guard.destroyForcibly();
    }
    Thread ending = Thread.ofPlatform().daemon().name("mount-end").start(this::stopLibfuse);
    Waits.uninterrupted(() -> ending.join(END_WAIT));
  }

  /// Waits until no program uses the unmounted file system. Before that, libfuse would unmount the
  /// path a second time, which either prints an error or removes someone else's new mount.
  private void stopLibfuse() {
    while (device.filter(MountPoint::isInUse).isPresent()) {
      // NOLINT: this has to poll, because jFUSE doesn't report that the kernel has let go
      Waits.pause("unmount", IN_USE_POLL_INTERVAL);
    }
    try {
      fuse.close();
    } catch (TimeoutException | IllegalStateException e) {
      // An operation is still blocked, and its thread is left behind.
    }
  }
}
