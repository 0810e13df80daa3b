package dev.millrace.worker.scratch;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.ObjectRef;
import dev.millrace.mount.BlockCache;
import dev.millrace.mount.InodeMount;
import dev.millrace.mount.MountOptions;
import dev.millrace.mount.RandomReadCache;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.cgroup.MachineSize;
import dev.millrace.sandbox.os.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/// Provides disk-backed folders for workflow steps, and for the temporary files of commands whose
/// scratch limit is larger than their memory. Each such execution gets its own [ScratchTree], a
/// writable file system that appears as a randomly named folder in a shared FUSE mount. There are
/// three such mounts, because the kernel caches either all writes to a mount or none, and keeps a
/// file's attributes across reads only in a read-only mount.
///
/// Each tree's data is encrypted with a key that exists only in memory, so data left behind by a
/// killed process or a power cut can't be read. Nothing on the machine is changed before first use.
/// Thread-safe.
///
/// The alternatives fall short: a plain folder can't be wiped after a power cut, dm-crypt needs
/// root, and gocryptfs has no size limit.
public final class EncryptedScratch implements DiskScratch {
  /// File names may use at most the heap size divided by this.
  private static final int NAME_HEAP_DIVISOR = 6;

  /// The contents of small files may use at most the heap size divided by this.
  private static final int CONTENT_HEAP_DIVISOR = 16;

  private static final int RANDOM_NAME_BYTES = 16;
  private static final long CACHE_BYTES = 24 * ByteUnits.MIB;

  /// Blocks that are read at random may use the machine's memory divided by this, up to the limit.
  private static final int RANDOM_READ_DIVISOR = 16;

  private static final long MAX_RANDOM_READ_BYTES = 4 * ByteUnits.GIB;

  private final ScratchDisk disk;
  private final Clock clock;
  private final RandomReadCache cache =
      new RandomReadCache(new BlockCache(CACHE_BYTES), randomReadBytes());
  private final ScratchSpace.Heap heap =
      new ScratchSpace.Heap(partOfHeap(NAME_HEAP_DIVISOR), partOfHeap(CONTENT_HEAP_DIVISOR));

  private final WriteCachePolicy writeCachePolicy = new WriteCachePolicy();
  private final OnDemandMount plain;
  private final OnDemandMount caching;
  private final OnDemandMount readOnly;

  public EncryptedScratch(ScratchDisk disk, Clock clock) {
    this.disk = disk;
    this.clock = clock;
    this.plain = new OnDemandMount("", /* writable= */ true, MountOptions.Cache.ALL, clock);
    this.caching =
        new OnDemandMount("-cached", /* writable= */ true, MountOptions.Cache.WRITE_BACK, clock);
    this.readOnly =
        new OnDemandMount("-read-only", /* writable= */ false, MountOptions.Cache.ALL, clock);
  }

  private static long randomReadBytes() {
    long machineBytes = MachineSize.read().map(MachineSize::memoryBytes).orElse(0L);
    return Math.min(machineBytes / RANDOM_READ_DIVISOR, MAX_RANDOM_READ_BYTES);
  }

  /// Returns a memory budget with one permit per byte, whose size is the heap divided by `parts`.
  private static Semaphore partOfHeap(int parts) {
    return new Semaphore(
        Math.clamp(Runtime.getRuntime().maxMemory() / parts, 0, Integer.MAX_VALUE));
  }

  @Override
  public Optional<Folder> open(Path mountPoint, long sizeBytes) {
    return plain
        .get(mountPoint)
        .map(mounted -> expose(mounted, newTree(sizeBytes, Upload.Source.NONE)));
  }

  public WriteCachePolicy writeCachePolicy() {
    return writeCachePolicy;
  }

  /// Creates an empty tree that isn't visible yet. The caller closes it.
  ///
  /// @param sizeBytes the most that the tree's files may use in memory and on disk
  /// @param uploads decides which large files go straight to the store while they are written
  /// @throws MillraceException IO_ERROR
  public ScratchTree newTree(long sizeBytes, Upload.Source uploads) {
    var space = new ScratchSpace(disk, createEncryptedFiles(), heap, sizeBytes);
    return new ScratchTree(space, cache, uploads, clock);
  }

  /// Makes a tree visible as a folder, or returns nothing if FUSE doesn't work. Removing the folder
  /// closes the tree.
  ///
  /// @param cacheWrites whether the kernel should cache writes. The caller must then check
  ///   [TreeWrites#anyLost]
  public Optional<Folder> expose(Path mountPoint, ScratchTree tree, boolean cacheWrites) {
    Optional<InodeMount> cached = cacheWrites ? caching.get(mountPoint) : Optional.empty();
    tree.writes().setCached(cached.isPresent());
    return cached.or(() -> plain.get(mountPoint)).map(mounted -> expose(mounted, tree));
  }

  /// Makes a tree visible a second time, in a read-only mount, or returns nothing if that fails.
  /// Use only those parts of the folder that can't change, because the two mounts have separate
  /// caches. Removing this folder leaves the tree open.
  ///
  /// In a writable mount, each read invalidates the file's access time, so the next `fstat` becomes
  /// a request. SQLite calls `fstat` for every statement.
  public Optional<Folder> exposeReadOnly(Path mountPoint, ScratchTree tree) {
    return readOnly.get(mountPoint).map(mounted -> expose(mounted, tree, () -> {}));
  }

  private static Folder expose(InodeMount mount, ScratchTree tree) {
    return expose(mount, tree, tree::close);
  }

  private static Folder expose(InodeMount mount, ScratchTree tree, Runnable afterHiding) {
    String name = randomName();
    return new Folder(
        mount.show(name, tree),
        tree::failure,
        tree::wasFull,
        () -> {
          mount.hide(name);
          afterHiding.run();
        });
  }

  /// Drops the cached pages of files that steps share, once they are idle or have been erased.
  public void dropUnneededPages(Predicate<ObjectRef> isStored) {
    plain.dropUnneededPages(isStored);
    caching.dropUnneededPages(isStored);
    readOnly.dropUnneededPages(isStored);
  }

  private static String randomName() {
    byte[] bytes = new byte[RANDOM_NAME_BYTES];
    new SecureRandom().nextBytes(bytes);
    return Text.hex(bytes);
  }

  /// Creates the encrypted storage for one tree. It fails if the scratch folder's parent is
  /// missing, rather than creating it, because that may mean that its disk isn't mounted.
  private EncryptedFiles createEncryptedFiles() {
    try {
      if (!Files.isDirectory(Objects.requireNonNull(disk.folder().getParent()))) {
        throw new NoSuchFileException(String.valueOf(disk.folder().getParent()));
      }
      return new EncryptedFiles(disk.folder().resolve(randomName()), new SecureRandom());
    } catch (IOException e) {
      throw disk.failed(e);
    }
  }

  /// Unmounts and removes all scratch data, including the leftovers of a killed process.
  @Override
  public void clear(Path mountPoint) {
    plain.clear(mountPoint);
    caching.clear(mountPoint);
    readOnly.clear(mountPoint);
    Folders.remove(disk.folder());
  }
}
