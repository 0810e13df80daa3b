package dev.millrace.mount;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.NativeCall;
import dev.millrace.base.ProcessUser;
import dev.millrace.model.ObjectRef;
import dev.millrace.mount.RequestBuffers.Buffer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A FUSE mount that exposes any number of [InodeTree]s, each as one folder. Its root lists
/// nothing, so a sandbox that is given one folder can't discover the others. Thread-safe.
///
/// Unlike [Mount], which uses libfuse, it implements the kernel's protocol itself, so that the
/// kernel can cache names and attributes. See decision 256.
///
/// This process must not access its own mount. If it were killed during such an access, the
/// accessing thread would wait forever for the dead FUSE threads.
public final class InodeMount implements AutoCloseable {
  /// The number of threads is limited because each has a buffer of a little over 1 MiB outside the
  /// heap.
  private static final int MAX_THREADS = 64;

  private static final int MAX_IDLE_THREADS = 8;

  private final MountPoint point;
  private final FuseDevice device;
  private final MountedTrees trees;
  private final FuseProtocol protocol;

  /// A helper process that unmounts the folder if this process dies.
  private final Process guard;

  private final RequestBuffers buffers = new RequestBuffers();
  private final WriteQueues writes = new WriteQueues();
  private final AtomicInteger threads = new AtomicInteger();
  private final AtomicInteger idleThreads = new AtomicInteger();

  private InodeMount(
      MountPoint point,
      FuseDevice device,
      MountedTrees trees,
      FuseProtocol protocol,
      Process guard) {
    this.trees = trees;
    this.point = point;
    this.device = device;
    this.protocol = protocol;
    this.guard = guard;
  }

  /// Mounts the file system, creating the folder if it is missing.
  ///
  /// When the node runs as root, programs run as another user, so the mount is open to all users
  /// (`allow_other`). Its parent folder must then keep out those who shouldn't have access.
  ///
  /// @param owner supplies the owner of all files; called only if FUSE is available
  /// @param cachesWrites whether the kernel collects writes in its page cache, and sends them later
  /// @param onBug receives unexpected exceptions from the trees, on any thread
  /// @throws MillraceException UNSUPPORTED if FUSE does not work here; PRECONDITION_FAILED or
  ///   IO_ERROR if the folder is unusable
  public static InodeMount start(
      MountPoint point,
      Supplier<Owner> owner,
      boolean cachesWrites,
      Clock clock,
      Consumer<Throwable> onBug,
      Consumer<SlowRequests.Report> onSlow) {
    Path library = FuseLibrary.usableLibrary();
    point.prepare();
    Owner fileOwner = owner.get();
    String options =
        "rw,nosuid,nodev,fsname=millrace,subtype="
            + MountPoint.SUBTYPE
            + (ProcessUser.isRoot() ? ",allow_other" : "");
    Process guard = point.startGuard();
    try {
      FuseDevice device = FuseDevice.mount(library, point, options);
      var trees = new MountedTrees(clock, device::dropPages);
      var protocol =
          new FuseProtocol(
              trees, fileOwner, cachesWrites, onBug, new SlowRequests(Clock.system(), onSlow));
      var mount = new InodeMount(point, device, trees, protocol, guard);
      protocol.slowRequests().startWatching();
      mount.addThread();
      return mount;
    } catch (MillraceException e) {
      guard.destroyForcibly();
      throw e;
    }
  }

  /// Adds a tree to the mount until `hide` is called, and returns the path of its folder.
  ///
  /// @param name the folder's name. It must never have been used before, because the kernel caches
  ///   it
  public Path show(String name, InodeTree tree) {
    trees.add(name, tree);
    return point.path().resolve(name);
  }

  /// Removes a tree, and drops the cached pages of the files that it doesn't share. The kernel's
  /// remaining requests for it fail.
  public void hide(String name) {
    trees.remove(name);
  }

  /// Drops the cached pages of shared files that are idle or no longer stored. Call it regularly.
  public void dropUnneededPages(Predicate<ObjectRef> isStored) {
    buffers.trim();
    trees.shared().dropUnneededPages(isStored);
  }

  /// Whether the folder is still mounted. Someone else may unmount it.
  public boolean mounted() {
    return point.mounted();
  }

  private void addThread() {
    threads.incrementAndGet();
    idleThreads.incrementAndGet();
    Thread.ofPlatform()
        .daemon()
        .inheritInheritableThreadLocals(false)
        .name("millrace-fuse")
        .start(this::serve);
  }

  /// Serves requests on one thread. A request may block on the store, so a thread that accepts one
  /// first makes sure that another thread is listening.
  private void serve() {
    Buffer buffer = buffers.take();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment callState = NativeCall.Errno.allocate(arena);
      // `receive` waits for the next request, and returns -1 when the mount has ended.
      for (int length; (length = device.receive(buffer.memory(), callState)) >= 0; ) {
        if (idleThreads.decrementAndGet() == 0 && threads.get() < MAX_THREADS) {
          addThread();
        }
        int responseLength = 0;
        if (protocol.isQueued(buffer.bytes().clear().limit(length))) {
          Buffer queued = buffer;
          buffer = buffers.take();
          writes.submit(protocol.queued(queued.bytes(), () -> write(queued)));
        } else {
          responseLength = protocol.handle(buffer.bytes());
        }
        // Count this thread as idle again. If enough threads are idle already, it exits instead.
        boolean tooManyIdleThreads =
            idleThreads.getAndUpdate(InodeMount::oneMoreIdle) == MAX_IDLE_THREADS;
        // Some requests need no response.
        if (responseLength > 0) {
          device.send(buffer.memory(), responseLength);
        }
        if (tooManyIdleThreads) {
          return;
        }
      }
    } finally {
      buffers.release(buffer);
      if (threads.decrementAndGet() == 0) {
        device.close();
        buffers.trim();
      }
    }
  }

  private void write(Buffer request) {
    device.send(request.memory(), protocol.handle(request.bytes()));
    buffers.release(request);
  }

  private static int oneMoreIdle(int idle) {
    return Math.min(idle + 1, MAX_IDLE_THREADS);
  }

  /// Unmounts. The threads end when no program uses the mount any more.
  @Override
  public void close() {
    protocol.slowRequests().close();
    if (mounted()) {
      point.unmount(guard);
    } else {
      guard.destroyForcibly();
    }
  }
}
