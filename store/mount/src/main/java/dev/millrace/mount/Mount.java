package dev.millrace.mount;

import dev.millrace.base.MillraceException;
import dev.millrace.base.ProcessUser;
import dev.millrace.base.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.cryptomator.jfuse.api.Fuse;
import org.cryptomator.jfuse.api.FuseBuilder;
import org.cryptomator.jfuse.api.FuseMountFailedException;

/// A [FileTree] that is mounted on a folder. Thread-safe.
///
/// The process must not touch its own mount. If it were killed during such a call, the call would
/// wait for an answer from the killed process, and the process could never end.
public final class Mount implements AutoCloseable {
  /// libfuse ends only when no program uses the mount any more. [#close] does not wait for that.
  private static final Duration END_WAIT = Duration.ofMillis(500);

  /// What a mount is for.
  public enum Use {
    /// A person reads files that may change. The kernel asks again at every `stat` and `open`.
    READING("ro,attr_timeout=0,entry_timeout=0"),
    /// A person reads and changes files. The kernel asks again at every `stat` and `open`.
    WRITING("rw,attr_timeout=0,entry_timeout=0"),
    /// Commands of jobs read files that never change. Under root they run as another user, so the
    /// folder above the mount must keep all others out.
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
  private final Process guard;

  private Mount(MountPoint point, FuseAdapter adapter, Fuse fuse, Process guard) {
    this.point = point;
    this.adapter = adapter;
    this.fuse = fuse;
    this.guard = guard;
  }

  /// Mounts, and returns when programs can use the folder. Creates the folder when it is missing.
  ///
  /// @param failures is told, on any thread, why a program got an error from the store
  /// @throws MillraceException UNSUPPORTED when FUSE does not work here; PRECONDITION_FAILED and
  ///   IO_ERROR for the folder
  public static Mount start(
      FileTree tree, MountPoint point, Use use, Consumer<MillraceException> failures) {
    return start(tree, point, use, Owner::ofThisProcess, failures);
  }

  /// Mounts a tree whose files belong to `owner`, which is asked only where FUSE exists.
  public static Mount start(
      FileTree tree,
      MountPoint point,
      Use use,
      Supplier<Owner> owner,
      Consumer<MillraceException> failures) {
    FuseBuilder builder = FuseLibrary.builder();
    point.prepare();
    boolean writable = use == Use.WRITING;
    FuseAdapter adapter = new FuseAdapter(tree, writable, owner.get(), builder.errno(), failures);
    Process guard = point.startGuard();
    try {
      Fuse fuse = builder.build(adapter);
      if (writable) {
        OperationTable.complete(fuse, adapter);
      }
      fuse.mount("millrace", point.path(), "-o", options(use));
      return new Mount(point, adapter, fuse, guard);
    } catch (FuseMountFailedException | IllegalArgumentException | LinkageError e) {
      guard.destroyForcibly();
      throw FuseLibrary.missing(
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
    return point.mounted();
  }

  public boolean hasOpenFiles() {
    return adapter.hasOpenFiles();
  }

  /// Unmounts, also while programs use the folder. The calls of the tree must have ended before, or
  /// end at once.
  @Override
  public void close() {
    if (mounted()) {
      point.unmount(guard);
    } else {
      guard.destroyForcibly();
    }
    Thread ending = Thread.ofPlatform().daemon().name("mount-end").start(this::endLibrary);
    Waits.uninterrupted(() -> ending.join(END_WAIT));
  }

  private void endLibrary() {
    try {
      fuse.close();
    } catch (TimeoutException | IllegalStateException e) {
      // A program is still inside the folder. It gets errors from now on.
    }
  }
}
