package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectRef;
import dev.millrace.mount.StoredFolder.Found;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A file that programs have open in a FUSE mount. All its handles share this object, just as they
/// share the kernel's page cache. It shows the version that was current when the first handle was
/// opened, which is called its *base*. The first change copies that version into a local [Spool].
/// Uploading the spool (a *put*) creates a new version. Thread-safe.
///
/// Someone else may store a newer version in the meantime. This object switches to that version
/// when the next writer opens the file, or when storing the file fails with a conflict. The switch
/// starts a new *generation*, and writers from earlier generations can no longer change the file.
/// [#showNewest] also switches to the newest version, but keeps the generation.
final class OpenFile {
  private static final int DEFAULT_MODE = 0644;

  /// The minimum size for copying a file by reference, without transferring its bytes. Smaller
  /// files are copied byte by byte and stored with a put, because only a put can reliably detect a
  /// conflict.
  private static final long MIN_SHARED_BYTES = 256 * ByteUnits.KIB;

  /// What all open files of a mount use.
  record Parts(
      StoredFolder store,
      BlockCache cache,
      LookupCache lookupCache,
      FolderTimes times,
      Spool.Space scratch,
      Clock clock) {}

  /// How the file differs from the store.
  private enum State {
    /// The file equals the stored version.
    STORED,
    /// The file was created or truncated, and nothing has been written yet.
    BEGUN,
    WRITTEN,
    /// The file was written, and a program was told that storing it failed.
    FAILED
  }

  /// The attributes that `stat` needs. They are read without the file's lock, which a put holds for
  /// a long time.
  private record Attributes(long sizeBytes, long createdMillis, FileAttributes attributes) {
    static Attributes of(Found.File file) {
      return new Attributes(file.sizeBytes(), file.createdMillis(), file.attributes());
    }
  }

  private final Parts parts;
  private volatile Attributes currentAttributes;
  private volatile State state = State.STORED;

  /// The file's path, or null after the file was removed.
  private volatile @Nullable String path;

  /// The version that was last read or stored, and that the next put replaces. Absent for a new
  /// file.
  private volatile Optional<Found.File> base;

  /// The bytes, as [StoredBytes] or a [Spool], or null while there is neither.
  private volatile FileTree.@Nullable Handle content;

  /// Keeps `content` open while reads are in progress.
  private final ReadWriteLock contentLock = new ReentrantReadWriteLock();

  /// Whether a program opened this file when the store already had a newer version, and so read
  /// outdated contents. A program such as `sed -i` would then overwrite the newer version with an
  /// edit of the outdated one. To prevent that, while this is set, removing the file fails, and
  /// truncating it leads to a conflict when it is stored.
  private volatile boolean readerSawOutdatedVersion;

  /// The version that the system call `copy_file_range` is copying into this file, or null if there
  /// is none. `content` then reads from that version, but this file's size covers only the part
  /// that has been copied so far.
  @GuardedBy("this")
  private Found.@Nullable File copySource;

  @GuardedBy("this")
  private int writers;

  @GuardedBy("this")
  private long generation;

  private OpenFile(Parts parts, String path, Attributes attributes, Found.@Nullable File stored) {
    this.parts = parts;
    this.path = path;
    this.currentAttributes = attributes;
    this.base = Optional.ofNullable(stored);
    this.content = stored == null ? null : new StoredBytes(parts.store(), parts.cache(), stored);
  }

  static OpenFile of(Parts parts, String path, Found.File file) {
    return new OpenFile(parts, path, Attributes.of(file), file);
  }

  /// Returns a new file that isn't in the store yet. The caller must add a writer that truncates
  /// it.
  static OpenFile created(Parts parts, String path, int mode) {
    FileAttributes attributes =
        new FileAttributes(FileAttributes.Kind.FILE, Optional.empty(), Optional.of(mode), false);
    return new OpenFile(parts, path, new Attributes(0, 0, attributes), null);
  }

  static Entry entry(long sizeBytes, long createdMillis, FileAttributes attributes) {
    return new Entry(
        attributes.link() ? Entry.Kind.LINK : Entry.Kind.FILE,
        sizeBytes,
        attributes.modified().orElseGet(() -> Instant.ofEpochMilli(createdMillis)),
        attributes.link() ? FileAttributes.MODE_BITS : attributes.mode().orElse(DEFAULT_MODE),
        /* links= */ 1);
  }

  Entry entry() {
    Attributes now = currentAttributes;
    return entry(now.sizeBytes(), now.createdMillis(), now.attributes());
  }

  boolean removed() {
    return path == null;
  }

  /// Whether the file has changes that the store lacks.
  boolean hasUnsavedChanges() {
    return state != State.STORED && !removed();
  }

  /// If this is a new, empty file that is being stored, waits until that has finished. Such a file
  /// is stored only after `close` has returned, and storing it changes the time of its folder.
  void awaitCreation() {
    if (base.isEmpty() && currentAttributes.sizeBytes() == 0) {
      var _ = runIfGenerationCurrent(/* writersGeneration= */ 0, () -> {});
    }
  }

  /// Switches to `copy`, a version created by renaming the file or changing its attributes,
  /// provided that it has the same contents as the current base version.
  synchronized void rebaseOnCopy(Found.File copy) {
    if (isBasedOn(copy)) {
      base = Optional.of(copy);
      if (content instanceof StoredBytes stored) {
        stored.follow(copy);
      }
    }
  }

  /// Whether the result of a lookup matches the base: a file with the same ETag, or no file if
  /// there is no base.
  private boolean isBasedOn(Found found) {
    return found instanceof Found.File file
        ? base.filter(known -> known.etag().equals(file.etag())).isPresent()
        : base.isEmpty();
  }

  /// Called when another program opens the file for reading. Records whether that program will see
  /// an outdated version.
  void addReader() {
    String currentPath = path;
    Optional<Found.File> before = base;
    // This runs without the lock, so check the state and the base again after the lookup. If either
    // has changed, the newer version may be this mount's own write, and not someone else's.
    if (currentPath != null
        && state == State.STORED
        && parts.store().find(currentPath) instanceof Found.File newest
        && !isBasedOn(newest)
        && state == State.STORED
        && base.equals(before)) {
      readerSawOutdatedVersion = true;
    }
  }

  void moveTo(String other) {
    path = other;
  }

  /// Deletes the file from the store. Programs can still read and write it, but it is never stored
  /// again.
  synchronized void remove() {
    String currentPath = path;
    if (currentPath != null && parts.store().find(currentPath) instanceof Found.File stored) {
      if (readerSawOutdatedVersion && !isBasedOn(stored)) {
        throw new MillraceException(
            ErrorCode.INPUT_CHANGED,
            "%s: someone has stored a newer version since it was read here, and that version was kept: close any programs that have it open, then try again"
                .formatted(parts.store().displayName(currentPath)));
      }
      // Programs still read this version from the store, so ask the node to keep it readable.
      if (content instanceof StoredBytes && stored.sizeBytes() > 0) {
        parts.store().retain(stored);
      }
      parts.times().entryChanged(currentPath, parts.store().delete(stored));
    } else if (currentPath != null) {
      parts.times().entryChanged(currentPath, parts.clock().currentMillis());
    }
    path = null;
  }

  void read(ByteBuffer target, long offset) {
    contentLock.readLock().lock();
    try {
      FileTree.Handle bytes = content;
      if (bytes instanceof StoredBytes) {
        // Read no further than this file's size. During a `copy_file_range`, `bytes` is the whole
        // source, of which only a part has been copied.
        long left = Math.clamp(currentAttributes.sizeBytes() - offset, 0, target.remaining());
        target.limit(target.position() + (int) left);
      }
      if (bytes != null) {
        bytes.read(target, offset);
      }
    } finally {
      contentLock.readLock().unlock();
    }
  }

  private void setContent(FileTree.@Nullable Handle other) {
    contentLock.writeLock().lock();
    try {
      FileTree.Handle old = content;
      content = other;
      if (old != null) {
        old.close();
      }
    } finally {
      contentLock.writeLock().unlock();
    }
  }

  /// Runs a writer's action and returns true, or returns false if the writer's generation has
  /// ended.
  synchronized boolean runIfGenerationCurrent(long writersGeneration, Runnable action) {
    if (writersGeneration != generation) {
      return false;
    }
    action.run();
    return true;
  }

  synchronized void write(ByteBuffer source, long offset) {
    long end = offset + source.remaining();
    spool(currentAttributes.sizeBytes()).write(source, offset);
    recordChange(Math.max(end, currentAttributes.sizeBytes()), State.WRITTEN);
  }

  /// The stored version that this file equals, if it has no unsaved changes.
  Optional<Found.File> storedVersion() {
    return state == State.STORED ? base : Optional.empty();
  }

  /// Appends a range of a stored version by reference. This works only when a whole file is copied
  /// sequentially into an empty one. If the copy remains incomplete, [#store] falls back to
  /// transferring the bytes.
  ///
  /// @param offset the position in both files
  /// @return how many bytes were appended, or empty if the caller has to read and write them
  synchronized Optional<Long> appendShared(Found.File source, long offset, long length) {
    // The range must start at the end of this file, and either begin a copy or continue the one
    // that is in progress.
    if (offset != currentAttributes.sizeBytes()
        || source.sizeBytes() < MIN_SHARED_BYTES
        || (offset > 0 && !source.equals(copySource))) {
      return Optional.empty();
    }
    if (offset == 0) {
      copySource = source;
      setContent(new StoredBytes(parts.store(), parts.cache(), source));
    }
    long count = Math.min(length, source.sizeBytes() - offset);
    recordChange(offset + count, State.WRITTEN);
    return Optional.of(count);
  }

  /// If this file is empty, stores a copy of `source` under its name without transferring the
  /// bytes. Returns whether it did. It doesn't if the file was removed or someone else changed it.
  synchronized boolean fillIfEmpty(ObjectRef source) {
    String currentPath = path;
    if (currentPath == null
        || currentAttributes.sizeBytes() > 0
        || !isBasedOn(parts.store().find(currentPath))) {
      return false;
    }
    // Give the copy the current time as its modification time. The size and state stay the same.
    recordChange(0, state);
    switchTo(parts.store().copy(source, currentPath, currentAttributes.attributes()));
    parts.lookupCache().forget(currentPath);
    return true;
  }

  /// Switches to the newest stored version, unless the file has unsaved changes. Its writers can
  /// continue, as they can on a local disk after another process has written to the file.
  synchronized void showNewest() {
    String currentPath = path;
    if (currentPath != null
        && state == State.STORED
        && parts.store().find(currentPath) instanceof Found.File newest) {
      switchTo(newest);
    }
  }

  @GuardedBy("this")
  private void switchTo(Found.File version) {
    base = Optional.of(version);
    setContent(new StoredBytes(parts.store(), parts.cache(), version));
    currentAttributes = Attributes.of(version);
    state = State.STORED;
    copySource = null;
    readerSawOutdatedVersion = false;
  }

  synchronized void resize(long sizeBytes) {
    if (sizeBytes != currentAttributes.sizeBytes()) {
      spool(Math.min(sizeBytes, currentAttributes.sizeBytes())).resize(sizeBytes);
      recordChange(sizeBytes, State.WRITTEN);
    }
  }

  /// Returns the file's spool, creating it on the first change.
  ///
  /// @param keptBytes how many bytes of the current version to copy into a new spool
  @GuardedBy("this")
  private Spool spool(long keptBytes) {
    if (content instanceof Spool known) {
      return known;
    }
    Spool created = new Spool(parts.scratch());
    try {
      ByteBuffer block = ByteBuffer.allocate((int) Math.min(keptBytes, BlockCache.BLOCK_BYTES));
      for (long offset = 0; offset < keptBytes; offset += block.capacity()) {
        read(block.clear(), offset);
        created.write(block.flip(), offset);
      }
    } catch (RuntimeException e) {
      created.close();
      throw e;
    }
    setContent(created);
    copySource = null;
    return created;
  }

  /// Sets the file's size and state, and sets its modification time to the current time.
  @GuardedBy("this")
  private void recordChange(long sizeBytes, State now) {
    long millis = parts.clock().currentMillis();
    FileAttributes attributes =
        new FileAttributes(
            FileAttributes.Kind.FILE,
            Optional.of(Instant.ofEpochMilli(millis)),
            currentAttributes.attributes().mode(),
            false);
    currentAttributes = new Attributes(sizeBytes, millis, attributes);
    state = now;
  }

  /// Changes the file's modification time or mode.
  ///
  /// @param inStore makes the same change to the stored file. It is skipped if a pending put will
  ///   store the change
  synchronized void changeAttributes(UnaryOperator<FileAttributes> change, Runnable inStore) {
    if (state == State.STORED && !removed()) {
      inStore.run();
    }
    currentAttributes =
        new Attributes(
            currentAttributes.sizeBytes(),
            currentAttributes.createdMillis(),
            change.apply(currentAttributes.attributes()));
  }

  /// Stores the file's changes, unless it has only been created or truncated. A shell closes a
  /// descriptor between opening `> file` and the first write, and that must not publish an empty
  /// version.
  synchronized void flush() {
    if (state != State.BEGUN) {
      store();
    }
  }

  /// Adds a writer. If the file has unsaved changes, the new writer shares them. Otherwise it
  /// starts from the newest stored version. There are two exceptions:
  ///
  /// - Changes that failed to be stored are dropped if none of their writers is left.
  /// - If the writer truncates the file after a program has read an outdated version, the old base
  ///   is kept, so that storing the file reports a conflict.
  ///
  /// @param truncate whether to truncate the file
  /// @param wasOpen false if the file has just been looked up, so that its version is already the
  ///   newest
  /// @return the writer's generation
  synchronized long addWriter(boolean truncate, boolean wasOpen) {
    String currentPath = path;
    boolean abandoned = state == State.FAILED && writers == 0;
    if (wasOpen
        && currentPath != null
        && (state == State.STORED || abandoned)
        && !(truncate && readerSawOutdatedVersion)) {
      Found newest = parts.store().find(currentPath);
      if (abandoned || !isBasedOn(newest)) {
        startNewGeneration(newest);
      } else if (newest instanceof Found.File same) {
        // The contents are the same, but the version and its attributes may be new.
        rebaseOnCopy(same);
        currentAttributes = Attributes.of(same);
      }
    }
    if (truncate || content == null) {
      spool(0).resize(0);
      recordChange(0, State.BEGUN);
    }
    writers++;
    return generation;
  }

  @GuardedBy("this")
  private void startNewGeneration(Found newest) {
    base = newest instanceof Found.File file ? Optional.of(file) : Optional.empty();
    setContent(base.map(file -> new StoredBytes(parts.store(), parts.cache(), file)).orElse(null));
    currentAttributes =
        base.map(Attributes::of)
            .orElse(
                new Attributes(
                    0, currentAttributes.createdMillis(), currentAttributes.attributes()));
    // The mount tracks the versions that it has read, to recognize later writes as their copies.
    base.ifPresent(parts.store()::recordRead);
    state = State.STORED;
    copySource = null;
    readerSawOutdatedVersion = false;
    generation++;
  }

  /// Removes a writer. After the last one, any unflushed changes are stored, unless a program was
  /// already told that storing them failed.
  synchronized void removeWriter() {
    writers--;
    if (writers == 0) {
      storeUnlessFailed();
    }
  }

  synchronized void storeUnlessFailed() {
    if (state != State.FAILED) {
      store();
    }
  }

  /// Stores the file if it has changed. Fails with INPUT_CHANGED when someone else has changed it
  /// too.
  synchronized void store() {
    String currentPath = path;
    if (state == State.STORED || currentPath == null || content == null) {
      return;
    }
    // Assume failure. Each path that succeeds sets the state to STORED.
    state = State.FAILED;
    boolean isNew = base.isEmpty();
    try {
      // A complete `copy_file_range` copy is stored by reference, unless someone else has changed
      // the file. Everything else is stored with a put.
      Found.File source = copySource;
      if (source != null
          && source.sizeBytes() == currentAttributes.sizeBytes()
          && isBasedOn(parts.store().find(currentPath))) {
        switchTo(parts.store().copy(source.ref(), currentPath, currentAttributes.attributes()));
      } else {
        commit(currentPath, spool(currentAttributes.sizeBytes()));
      }
      if (isNew) {
        parts.times().entryChanged(currentPath, base.orElseThrow().createdMillis());
      }
    } catch (MillraceException e) {
      throw new MillraceException(
          e.code(),
          parts.store().displayName(currentPath) + " could not be stored: " + e.getMessage(),
          e);
    } finally {
      parts.lookupCache().forget(currentPath);
    }
  }

  /// Stores the spool as a new version, provided that the base is still the current version.
  ///
  /// If someone else has changed the file, the spool is stored under another name instead, unless
  /// it is empty. This object then switches to their version, and throws INPUT_CHANGED.
  @GuardedBy("this")
  private void commit(String currentPath, Spool bytes) {
    StoredFolder store = parts.store();
    try {
      base =
          Optional.of(
              store.store(
                  currentPath,
                  base,
                  currentAttributes.sizeBytes(),
                  currentAttributes.attributes(),
                  bytes::stream));
      state = State.STORED;
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
      Found newest = store.find(currentPath);
      String remedy = "look at that version";
      if (currentAttributes.sizeBytes() > 0) {
        remedy =
            "merge it with yours, which is kept as " + storeBeside(currentPath, "conflict", bytes);
      }
      startNewGeneration(newest);
      throw new MillraceException(
          ErrorCode.INPUT_CHANGED, "someone else has changed it in the meantime: " + remedy, e);
    }
  }

  /// Stores the spool under a new name next to the file, and returns that name for display.
  @GuardedBy("this")
  private String storeBeside(String currentPath, String reason, Spool bytes) {
    String sidePath = parts.store().sidePath(currentPath, reason);
    parts
        .store()
        .store(
            sidePath,
            Optional.empty(),
            currentAttributes.sizeBytes(),
            currentAttributes.attributes(),
            bytes::stream);
    return parts.store().displayName(sidePath);
  }

  /// Stores the unsaved changes under another name, because their writer hasn't finished and they
  /// may be incomplete. Its further writes fail with ESTALE.
  ///
  /// @return the name of the new file, or empty if there were no bytes to keep
  synchronized Optional<String> rescue() {
    String currentPath = path;
    if (state == State.STORED || currentPath == null || currentAttributes.sizeBytes() == 0) {
      return Optional.empty();
    }
    String name = storeBeside(currentPath, "unsaved", spool(currentAttributes.sizeBytes()));
    startNewGeneration(base.<Found>map(file -> file).orElseGet(Found.Nothing::new));
    return Optional.of(name);
  }

  void close() {
    setContent(null);
  }
}
