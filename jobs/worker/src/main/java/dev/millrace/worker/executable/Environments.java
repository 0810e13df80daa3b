package dev.millrace.worker.executable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.Failures;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.image.ImageInfo;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.os.Folders;
import dev.millrace.worker.executable.EnvironmentSetup.Preparation;
import dev.millrace.worker.executable.EnvironmentSetup.Unpacked;
import dev.millrace.worker.executable.PersistentImageCache.Kept;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A worker's cache of unpacked software environments: conda environments, venvs and container
/// images. Each stored version is unpacked once, and shared by all the commands that use it.
/// Thread-safe.
///
/// The unpacked *copies* are unencrypted, so the cache limits how much it keeps, and for how long.
/// A periodic check ([#removeUnneeded]) removes a copy if its version can't be confirmed to exist,
/// or after a week without use. Idle copies may also be evicted to make room for a new one. When
/// the worker stops, it keeps recently used container images for its next start ([#keepImages]),
/// and all other copies are removed.
///
/// Encrypting the copies would send every file operation through FUSE, and importing pandas makes
/// thousands of them.
public final class Environments {
  private static final Logger LOG = LoggerFactory.getLogger(Environments.class);

  /// The default limit on the total size of the copies that no task is using. It is enforced
  /// whenever another environment is about to be unpacked.
  public static final long MAX_IDLE_BYTES = 20 * ByteUnits.GIB;

  /// The architecture of the images that this machine can run.
  public static final String ARCHITECTURE =
      ImageInfo.architectureOf(System.getProperty("os.arch", ""));

  /// How many periodic calls of [#removeUnneeded] an unused copy survives, which amounts to a week.
  static final long IDLE_PERIODS = Duration.ofDays(7).dividedBy(Limits.WORKER_COPIES_PERIOD);

  /// The largest factor by which an archive is expected to grow when unpacked.
  private static final int MAX_EXPANSION_FACTOR = 5;

  /// The cache key. If the sandbox has no Linux namespaces, a copy is *relocated*: its files are
  /// adapted to run from its real folder. A relocated copy doesn't work inside namespaces, and a
  /// worker can gain namespaces while it runs, so the kinds of copy are cached separately.
  private record Key(VersionId version, Preparation preparation) {}

  /// One cached environment. Only the thread that holds `unpacking` unpacks it, and the lock of
  /// [Environments] guards the counters.
  private static final class Copy {
    final ObjectRef archive;
    final Key key;
    final ReentrantLock unpacking = new ReentrantLock();
    volatile @Nullable Unpacked unpacked;

    /// The image as an earlier process left it on disk, until a task first needs it.
    volatile @Nullable Kept kept;

    /// The number of open [Hold]s, including those that still wait for the unpacking.
    int holders;

    /// The number of calls of `removeUnneeded` since the copy was last used.
    long idlePeriods;

    Copy(ObjectRef archive, Key key) {
      this.key = key;
      this.archive = archive;
    }

    long sizeBytes() {
      Unpacked ready = unpacked;
      Kept earlier = kept;
      return (ready == null ? 0 : ready.sizeBytes()) + (earlier == null ? 0 : earlier.sizeBytes());
    }
  }

  /// Keeps an environment on disk until this hold is closed.
  public static final class Hold implements AutoCloseable {
    private final Unpacked unpacked;
    private final Runnable release;

    private Hold(Unpacked unpacked, Runnable release) {
      this.unpacked = unpacked;
      this.release = release;
    }

    Unpacked unpacked() {
      return unpacked;
    }

    /// The folder that holds the unpacked files.
    public Path folder() {
      return unpacked.folder().host();
    }

    /// The container image, unless this is a conda environment or a venv.
    public Optional<UnpackedImage> image() {
      return unpacked.image();
    }

    @Override
    public void close() {
      release.run();
    }
  }

  private final Sandbox sandbox;
  private final EnvironmentSetup setup;
  private final long maxIdleBytes;
  private final Optional<PersistentImageCache> imageCache;

  /// The copies, least recently used first. If a copy is evicted while in use, it is deleted when
  /// its last hold is closed.
  @GuardedBy("this")
  private final Map<Key, Copy> copies = new LinkedHashMap<>();

  /// Creates a cache that starts with the container images that an earlier process left in
  /// `keptFolder`.
  ///
  /// @param reservedBytes returns the number of bytes that the store keeps free on a disk of a
  ///   given size
  /// @param keptFolder where [#keepImages] leaves images for the next process
  public Environments(
      Sandbox sandbox,
      LongUnaryOperator reservedBytes,
      long maxIdleBytes,
      Optional<Path> keptFolder) {
    this.sandbox = sandbox;
    this.setup = new EnvironmentSetup(sandbox, reservedBytes);
    this.maxIdleBytes = maxIdleBytes;
    this.imageCache = keptFolder.map(PersistentImageCache::new);
    for (Kept kept : imageCache.map(PersistentImageCache::list).orElse(List.of())) {
      var copy =
          new Copy(
              kept.archive(),
              new Key(kept.archive().version().orElseThrow(), Preparation.ACTIVATE));
      copy.kept = kept;
      copies.put(copy.key, copy);
    }
  }

  /// Returns a hold on an environment, unpacking it first if it isn't cached. Fails in the same way
  /// as [EnvironmentSetup#unpack].
  ///
  /// @param archive a reference to an exact version
  public Hold hold(ObjectRef archive, TaskContext context) {
    boolean hasNamespaces = sandbox.report().level().hasNamespaces();
    return hold(archive, hasNamespaces ? Preparation.ACTIVATE : Preparation.RELOCATE, context);
  }

  /// Like [#hold(ObjectRef, TaskContext)], but runs none of the environment's programs. It is for a
  /// step, which mounts the environment at its original path and activates it by itself.
  public Hold holdInactive(ObjectRef archive, TaskContext context) {
    return hold(archive, Preparation.NONE, context);
  }

  private Hold hold(ObjectRef archive, Preparation preparation, TaskContext context) {
    Copy copy = take(archive, preparation);
    try {
      Unpacked ready = copy.unpacked;
      return new Hold(ready == null ? unpack(copy, archive, context) : ready, () -> release(copy));
    } catch (RuntimeException | Error e) {
      release(copy);
      throw e;
    }
  }

  /// Finds or creates a cache entry, marks it as the most recently used, and adds a holder.
  private synchronized Copy take(ObjectRef archive, Preparation preparation) {
    Key key = new Key(archive.version().orElseThrow(), preparation);
    Copy copy = Objects.requireNonNullElseGet(copies.remove(key), () -> new Copy(archive, key));
    copies.put(key, copy);
    copy.holders++;
    return copy;
  }

  /// Removes a holder. The last holder deletes the files if the copy was evicted in the meantime.
  private void release(Copy copy) {
    synchronized (this) {
      copy.idlePeriods = 0;
      if (--copy.holders > 0 || copies.containsValue(copy)) {
        return;
      }
    }
    remove(copy);
  }

  private Unpacked unpack(Copy copy, ObjectRef archive, TaskContext context) {
    // Another task may be unpacking this copy.
    context.lock(copy.unpacking);
    try {
      Unpacked ready = copy.unpacked;
      if (ready == null) {
        StoredFile stored = context.openWith(archive);
        ready =
            reopen(copy, stored)
                .orElseGet(() -> unpack(archive, stored, copy.key.preparation(), context));
        copy.unpacked = ready;
      }
      return ready;
    } finally {
      copy.unpacking.unlock();
    }
  }

  /// Takes over the copy that an earlier process left. A power cut can truncate files that were
  /// just unpacked, so the copy is accepted only if it still has its recorded size.
  private Optional<Unpacked> reopen(Copy copy, StoredFile stored) {
    Kept kept = copy.kept;
    if (kept == null) {
      return Optional.empty();
    }
    Path folder = sandbox.newEnvironmentFolder();
    copy.kept = null;
    Optional<Unpacked> ready = Optional.empty();
    try {
      if (imageCache.orElseThrow().moveOut(kept, folder)) {
        ready =
            EnvironmentSetup.reopenImage(copy.archive, stored, folder)
                .filter(image -> image.sizeBytes() == kept.sizeBytes());
      }
      return ready;
    } finally {
      if (ready.isEmpty()) {
        Folders.remove(folder);
      }
    }
  }

  private Unpacked unpack(
      ObjectRef archive, StoredFile stored, Preparation preparation, TaskContext context) {
    Path folder = sandbox.newEnvironmentFolder();
    try {
      // Try to have enough free disk space for the largest expected unpacked size.
      evictIdleCopies(MAX_EXPANSION_FACTOR * stored.sizeBytes() - setup.freeBytes(folder));
      Unpacked ready = setup.unpack(archive, stored, folder, preparation, context);
      LOG.info(
          "event=environment-unpacked version={} bytes={}",
          archive.version().orElseThrow(),
          ready.sizeBytes());
      return ready;
    } catch (RuntimeException | Error e) {
      Folders.remove(folder);
      throw e;
    }
  }

  /// Evicts idle copies to stay within the size limit and to free disk space.
  ///
  /// @param neededBytes the additional disk space needed, if positive
  private void evictIdleCopies(long neededBytes) {
    List<Copy> idle;
    synchronized (this) {
      idle = copies.values().stream().filter(copy -> copy.holders == 0).toList();
    }
    long excess =
        Math.max(neededBytes, idle.stream().mapToLong(Copy::sizeBytes).sum() - maxIdleBytes);
    for (Copy copy : idle) {
      if (excess > 0) {
        excess -= copy.sizeBytes();
        drop(copy);
      }
    }
  }

  /// Removes the copies that have been idle for too long, and those whose versions can't be
  /// confirmed to exist. Call this once per [Limits#WORKER_COPIES_PERIOD].
  ///
  /// @param versionExists tests whether a version still exists. If it throws, the version may have
  ///   been erased, so its copy is removed. So are all copies that haven't been checked yet
  public void removeUnneeded(Predicate<ObjectRef> versionExists) {
    List<Copy> all;
    synchronized (this) {
      all = List.copyOf(copies.values());
    }
    boolean checksSucceed = true;
    for (Copy copy : all) {
      boolean needed = false;
      try {
        needed = checksSucceed && ageAndCheckRecent(copy) && versionExists.test(copy.archive);
      } catch (MillraceException e) {
        LOG.warn("event=environments-not-checked reason=\"{}\"", e.getMessage());
        checksSucceed = false; // Further checks would wait just as long.
      }
      if (!needed) {
        drop(copy);
      }
    }
  }

  /// Saves the most recently used images for the next process, up to the cache's size limit. Call
  /// this after all tasks have ended, and before the sandbox is closed.
  ///
  /// @param versionExists tests whether a version still exists. If it throws, the image isn't kept
  public void keepImages(Predicate<ObjectRef> versionExists) {
    List<Copy> idle;
    synchronized (this) {
      idle = copies.values().stream().filter(copy -> copy.holders == 0).toList();
      copies.values().removeAll(idle);
    }
    long freeBytes = maxIdleBytes;
    for (Copy copy : idle.reversed()) {
      Unpacked ready = copy.unpacked;
      // Conda environments and venvs aren't kept. The sandbox removes them when it is closed.
      if (ready != null && ready.image().isEmpty()) {
        continue;
      }
      if (copy.sizeBytes() <= freeBytes && isConfirmed(copy, versionExists)) {
        freeBytes -= copy.sizeBytes();
        // If `ready` is null, this process hasn't used the copy. An image from an earlier process
        // is then still in `imageCache`, so it doesn't have to be moved there.
        if (ready != null) {
          var kept = new Kept(copy.archive, ready.sizeBytes());
          imageCache.ifPresent(
              persistentImageCache -> persistentImageCache.moveIn(kept, ready.folder().host()));
        }
      } else if (ready == null) {
        // Delete the image from `imageCache`. A copy that this process used is instead in the
        // sandbox's folder, which the sandbox removes.
        remove(copy);
      }
    }
  }

  private static boolean isConfirmed(Copy copy, Predicate<ObjectRef> versionExists) {
    return Failures.emptyOnFailure(() -> versionExists.test(copy.archive)).orElse(false);
  }

  /// Counts another idle period for a copy that nobody holds. Returns whether the copy is in use or
  /// has been used within the last week.
  private synchronized boolean ageAndCheckRecent(Copy copy) {
    return copy.holders > 0 || ++copy.idlePeriods <= IDLE_PERIODS;
  }

  /// Evicts a copy from the cache. If it is in use, [#release] deletes its files later.
  private void drop(Copy copy) {
    synchronized (this) {
      if (!copies.values().remove(copy) || copy.holders > 0) {
        return;
      }
    }
    remove(copy);
  }

  /// Deletes a copy's files. This is slow, so the caller must not hold a lock.
  private void remove(Copy copy) {
    Kept kept = copy.kept;
    if (kept != null) {
      imageCache.orElseThrow().remove(kept);
    }
    Unpacked gone = copy.unpacked;
    if (gone != null) {
      Folders.remove(gone.folder().host());
      LOG.info("event=environment-removed version={}", copy.archive.version().orElseThrow());
    }
  }
}
