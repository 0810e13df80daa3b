package dev.millrace.mount;

import dev.millrace.base.Clock;
import dev.millrace.mount.FileTree.Handle;
import dev.millrace.mount.SharedInodes.Location;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// The trees of an [InodeMount] and their open files, by the numbers that the kernel knows them by.
/// It removes a tree's pages from the kernel's cache when the tree is removed. Thread-safe.
final class MountedTrees {
  /// @param release tells [SharedInodes] that the handle has been closed
  private record Open(long nodeId, Handle handle, Runnable release) {}

  private final Map<String, Integer> numbers = new ConcurrentHashMap<>();
  private final Map<Integer, InodeTree> trees = new ConcurrentHashMap<>();
  private final Map<Long, Open> files = new ConcurrentHashMap<>();
  private final AtomicInteger lastTree = new AtomicInteger();
  private final AtomicLong lastHandle = new AtomicLong();

  /// The node ids of removed trees whose pages can't be dropped until their files are closed.
  private final Set<Long> dropWhenClosed = ConcurrentHashMap.newKeySet();

  private final LongConsumer dropPages;
  private final SharedInodes shared;

  /// @param dropPages removes a node id's pages from the kernel's cache. It is never called for an
  ///   open file, because it would wait for that file's requests
  MountedTrees(Clock clock, LongConsumer dropPages) {
    this.dropPages = dropPages;
    this.shared = new SharedInodes(clock, dropPages);
  }

  SharedInodes shared() {
    return shared;
  }

  void add(String name, InodeTree tree) {
    int number = lastTree.incrementAndGet();
    trees.put(number, tree);
    numbers.put(name, number);
  }

  /// Makes a tree the mount's root, which has the tree number 0.
  void setRoot(InodeTree tree) {
    trees.put(0, tree);
  }

  void remove(String name) {
    Integer number = numbers.remove(name);
    if (number == null) {
      return;
    }
    InodeTree tree = Objects.requireNonNull(trees.remove(number));
    Set<Long> nodeIds = new HashSet<>(shared.removeTree(number));
    tree.cachedInodes().forEach(inode -> nodeIds.add(FuseProtocol.nodeId(number, inode)));
    dropWhenClosed.addAll(nodeIds);
    files.values().forEach(file -> nodeIds.remove(file.nodeId()));
    nodeIds.forEach(this::dropOnce);
  }

  private void dropOnce(long nodeId) {
    if (dropWhenClosed.remove(nodeId)) {
      dropPages.accept(nodeId);
    }
  }

  /// Returns a tree's number, or 0 if there is no such tree.
  int number(String name) {
    return numbers.getOrDefault(name, 0);
  }

  Optional<InodeTree> find(int number) {
    return Optional.ofNullable(trees.get(number));
  }

  /// Fails with ESTALE if the tree has been removed.
  InodeTree get(int number) {
    return find(number).orElseThrow(Errno.ESTALE::errnoException);
  }

  /// Returns the tree that a thread's sandbox has mounted.
  OptionalInt treeOf(int thread) {
    return CallerMounts.topFolders(thread).stream()
        .mapToInt(this::number)
        .filter(number -> number != 0)
        .findFirst();
  }

  long newHandleNumber() {
    return lastHandle.incrementAndGet();
  }

  /// Prepares a change to a file that the kernel knows as `nodeId`.
  void beforeChange(long nodeId, Location file) {
    if (FuseProtocol.isShared(nodeId) && !shared.key(nodeId).readOnly()) {
      shared.takeOverOrLeave(file);
    }
  }

  /// Fails if a change to a file's bytes would be missed by one of its open handles.
  void requireNoStaleHandles(Location file) {
    if (shared.hasStaleHandles(file)) {
      throw get(file.tree()).refuseChange(file.inode());
    }
  }

  /// Opens a file that the kernel knows as `nodeId`, and returns the handle's number.
  long open(long nodeId, Location file, boolean writes, boolean truncate) {
    InodeTree tree = get(file.tree());
    if (writes) {
      beforeChange(nodeId, file);
    }
    if (truncate) {
      requireNoStaleHandles(file);
    }
    boolean isShared = FuseProtocol.isShared(nodeId);
    Optional<Runnable> stale =
        writes && !isShared ? shared.addHandleIfStale(file) : Optional.empty();
    Runnable release = isShared ? shared.addHandle(file) : stale.orElse(() -> {});
    try {
      Handle handle = tree.open(file.inode(), writes, truncate);
      long number = newHandleNumber();
      Handle guarded = stale.isEmpty() ? handle : new Unchangeable(handle, tree, file.inode());
      files.put(number, new Open(nodeId, guarded, release));
      return number;
    } catch (RuntimeException e) {
      release.run();
      throw e;
    }
  }

  /// Returns the number for the handle of a file that has just been created.
  long addCreated(long nodeId, Handle handle) {
    long number = newHandleNumber();
    files.put(number, new Open(nodeId, handle, () -> {}));
    return number;
  }

  Handle file(long number) {
    Open file = files.get(number);
    if (file == null) {
      throw Errno.EBADF.errnoException();
    }
    return file.handle();
  }

  boolean isEarlyWrite(long number, long offset, int length) {
    Open file = files.get(number);
    return file != null && file.handle().isEarly(offset, length);
  }

  void close(long number) {
    Open file = files.remove(number);
    if (file == null) {
      return;
    }
    file.release().run();
    if (dropWhenClosed.contains(file.nodeId())
        && files.values().stream().noneMatch(other -> other.nodeId() == file.nodeId())) {
      dropOnce(file.nodeId());
    }
    file.handle().close();
  }

  /// A handle that was opened for writing while its file had stale handles.
  private record Unchangeable(Handle file, InodeTree tree, int inode) implements Handle {
    @Override
    public void read(ByteBuffer target, long offset) {
      file.read(target, offset);
    }

    @Override
    public void write(ByteBuffer source, long offset) {
      throw tree.refuseChange(inode);
    }

    @Override
    public void resize(long sizeBytes) {
      throw tree.refuseChange(inode);
    }

    @Override
    public Entry stat() {
      return file.stat();
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
