package dev.millrace.mount;

import static dev.millrace.mount.Errno.EISDIR;
import static dev.millrace.mount.Errno.ENAMETOOLONG;
import static dev.millrace.mount.Errno.ENOENT;
import static dev.millrace.mount.Errno.ENOTEMPTY;
import static dev.millrace.mount.Errno.EOVERFLOW;
import static dev.millrace.mount.Errno.EXDEV;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.FileAttributes;
import dev.millrace.mount.StoredFolder.Found;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Presents the objects under a bucket prefix as the files and folders of a FUSE mount, using the
/// caller's permissions. A folder exists if any key starts with its name. An empty folder is kept
/// as a *marker*: an empty object whose key ends with `/`. Paths are relative to the mount point,
/// so the root's path is the empty string.
///
/// Thread-safe. It relies on the [PathLocks] that its caller holds.
///
/// Each name shows one version at a time, because libfuse gives a path one size and one set of
/// cached pages.
public final class BucketTree implements FileTree, AutoCloseable {
  /// The size of the cache for blocks of file contents. A single request to the store fills at most
  /// a quarter of it, so a larger cache allows larger requests, which are cheaper for the node.
  private static final long CACHE_BYTES =
      Math.min(Runtime.getRuntime().maxMemory() / 4, 128 * ByteUnits.MIB);

  private static final int FOLDER_MODE = 0755;
  private static final int MAX_LINK_BYTES = 4095;

  /// The maximum number of names in a folder, because a listing is held entirely in memory.
  private static final int MAX_NAMES = 500_000;

  private final Deadline deadline;
  private final StoredFolder store;
  private final OpenFile.Parts parts;
  private final LookupCache lookupCache;
  private final SequentialLookups sequentialLookups = new SequentialLookups();

  /// The names that the mount shows even if the store doesn't list them: open files, and folders
  /// that couldn't be stored or listed.
  private final LocalNames local = new LocalNames();

  private final FolderTimes times;
  private volatile Consumer<String> createListener = _ -> {};

  /// Creates the tree without calling the store.
  ///
  /// @param prefix either empty or ending with `/`
  /// @param idleTimeout how long a call to the store may go without progress
  /// @param scratch a local folder for files that are being written
  /// @param onPossibleCopy notified of each written file that may be a copy of a recently read file
  public BucketTree(
      Files files,
      BucketName bucket,
      String prefix,
      Duration idleTimeout,
      Path scratch,
      Clock clock,
      Consumer<MoveOperations.Copied> onPossibleCopy) {
    this.deadline = new Deadline(idleTimeout, clock);
    this.store = new StoredFolder(files, bucket, prefix, deadline, clock, onPossibleCopy);
    this.lookupCache = new LookupCache(clock);
    this.times = new FolderTimes(clock);
    this.parts =
        new OpenFile.Parts(
            store,
            new BlockCache(CACHE_BYTES),
            lookupCache,
            times,
            new Spool.Space(scratch),
            clock);
  }

  /// Returns the operations with which this process tells the mount about files that its own jobs
  /// have changed in the store.
  public TreeSync treeSync() {
    return new TreeSync(local, lookupCache);
  }

  /// Sets the listener that receives the path of each file that a program creates.
  public void onCreate(Consumer<String> listener) {
    createListener = listener;
  }

  /// Returns whether the store has no file under the prefix. Fails if the bucket can't be listed.
  public boolean isEmpty() {
    return store.filesUnder("", 1).isEmpty();
  }

  /// Returns the names of the open files that have unsaved changes.
  public List<String> unsavedFileNames() {
    return local.filesUnder("").entrySet().stream()
        .filter(open -> open.getValue().hasUnsavedChanges())
        .map(open -> store.displayName(open.getKey()))
        .sorted()
        .toList();
  }

  /// Stores the changes of the files that are still open, each under a new name next to its file.
  /// Call it after unmounting. A file that fails remains in [#unsavedFileNames].
  ///
  /// @param onKept receives the name of each file, and the name under which its changes are stored
  public void rescueUnsavedFiles(
      BiConsumer<String, String> onKept, Consumer<MillraceException> onFailure) {
    local
        .filesUnder("")
        .forEach((path, file) -> {
          try {
            file.rescue().ifPresent(copy -> onKept.accept(store.displayName(path), copy));
          } catch (MillraceException e) {
            onFailure.accept(e);
          }
        });
  }

  @Override
  public Entry stat(String path) {
    Optional<OpenFile> open = local.file(path);
    if (open.isPresent()) {
      return open.get().entry();
    }
    return switch (lookUp(path)) {
      case Found.Nothing _ -> throw ENOENT.errnoException();
      case Found.Folder folder -> {
        local.filesIn(path).forEach(OpenFile::awaitCreation);
        Instant time = times.shown(path, folder.modified());
        yield new Entry(Entry.Kind.FOLDER, /* sizeBytes= */ 0, time, FOLDER_MODE, /* links= */ 1);
      }
      case Found.File file -> entry(file);
    };
  }

  public Entry.Kind kind(String path) {
    return stat(path).kind();
  }

  private static Entry entry(Found.File file) {
    return OpenFile.entry(file.sizeBytes(), file.createdMillis(), file.attributes());
  }

  /// Looks up a path, and asks the store only if the answer isn't known locally or cached.
  private Found lookUp(String path) {
    Optional<Found> cached = lookupCache.get(path);
    if (!path.isEmpty() && !local.isFolder(path)) {
      Found found = cached.orElseGet(() -> find(path));
      if (!(found instanceof Found.Nothing)) {
        readAhead(path, sequentialLookups.readAheadAfter(path, cached.isPresent()));
      }
      return found;
    }
    return cached.filter(Found.Folder.class::isInstance).orElseGet(() -> findKnownFolder(path));
  }

  private void readAhead(String path, int count) {
    if (count == 0) {
      return;
    }
    try {
      long stamp = lookupCache.stamp();
      String folder = TreePaths.parent(path);
      store
          .findAfter(path, count)
          .forEach((name, found) -> cacheListed(folder, name, found, stamp));
    } catch (MillraceException _) {
      // The next lookup asks the store itself, and reports the failure.
    }
  }

  private void cacheListed(String folder, String name, Found found, long stamp) {
    if (isFileName(name)) {
      // `find` has a second way to get a folder's time.
      Found usable = found.equals(Found.Folder.WITHOUT_TIME) ? new Found.Nothing() : found;
      lookupCache.put(TreePaths.join(folder, name), usable, stamp);
    }
  }

  /// Asks the store for the time of a folder that exists whatever the store says.
  private Found findKnownFolder(String path) {
    long stamp = lookupCache.stamp();
    Found.Folder folder;
    try {
      folder = store.findFolder(path).orElse(Found.Folder.WITHOUT_TIME);
    } catch (MillraceException _) {
      // The root must stay usable while the node is down, and so must the way to open files.
      return Found.Folder.WITHOUT_TIME;
    }
    lookupCache.put(path, folder, stamp);
    return folder;
  }

  /// Always asks the store, and caches the result unless this mount changed anything meanwhile.
  private Found find(String path) {
    long stamp = lookupCache.stamp();
    Found found = store.find(path);
    lookupCache.put(path, found, stamp);
    return found;
  }

  /// Returns the current version of the file at a path, bypassing the lookup cache.
  private Found.File file(String path) {
    return switch (find(path)) {
      case Found.Nothing _ -> throw ENOENT.errnoException();
      case Found.Folder _ -> throw EISDIR.errnoException();
      case Found.File file -> file;
    };
  }

  @Override
  public Map<String, Entry.Kind> list(String path) {
    long stamp = lookupCache.stamp();
    // Collect local names first, because a new file may be stored and closed during the listing.
    Map<String, Entry.Kind> localNames = new LinkedHashMap<>();
    local.addTo(localNames, path);
    Map<String, Entry.Kind> names = new LinkedHashMap<>();
    // If a file and a folder have the same name, the folder is listed later and replaces the file.
    boolean complete =
        store.list(
            path,
            MAX_NAMES,
            (name, found) -> {
              if (isFileName(name)) {
                names.put(
                    name,
                    found instanceof Found.File file ? entry(file).kind() : Entry.Kind.FOLDER);
              }
              cacheListed(path, name, found, stamp);
            });
    if (!complete) {
      throw EOVERFLOW.errnoException();
    }
    names.putAll(localNames);
    return names;
  }

  /// Returns whether a segment of a key is valid as a file or folder name.
  public static boolean isFileName(String name) {
    return !name.isEmpty()
        && !name.equals(".")
        && !name.equals("..")
        && name.getBytes(UTF_8).length <= TreePaths.NAME_BYTES;
  }

  @Override
  public byte[] readLink(String path) {
    Found.File link = file(path);
    if (link.sizeBytes() > MAX_LINK_BYTES) {
      throw ENAMETOOLONG.errnoException();
    }
    ByteArrayOutputStream target = new ByteArrayOutputStream();
    if (link.sizeBytes() > 0) {
      store.read(link, 0, link.sizeBytes(), target);
    }
    return target.toByteArray();
  }

  /// Acquires a reference to the file at a path, and creates a handle for it.
  ///
  /// @param handle creates the handle, given the file and whether it was already open
  private Handle open(String path, BiFunction<OpenFile, Boolean, Handle> handle) {
    Optional<OpenFile> open = local.acquire(path);
    OpenFile file =
        open.orElseGet(() -> {
          Found.File current = file(path);
          // Remember the file, in case a later write turns out to be a copy of it.
          store.recordRead(current);
          return local.acquire(path, () -> OpenFile.of(parts, path, current));
        });
    try {
      return handle.apply(file, open.isPresent());
    } catch (RuntimeException e) {
      local.release(file);
      throw e;
    }
  }

  @Override
  public Handle openToRead(String path) {
    return open(
        path,
        (file, wasOpen) -> {
          // A file that was already open may be outdated by now, which `addReader` checks.
          if (wasOpen) {
            file.addReader();
          }
          return new FileHandles.Reading(file, local);
        });
  }

  @Override
  public Handle openToWrite(String path, boolean truncate) {
    if (!TreePaths.isHidden(path)) {
      store.requireWritable(path);
    }
    return open(
        path,
        (file, wasOpen) -> new FileHandles.Writing(file, local, file.addWriter(truncate, wasOpen)));
  }

  @Override
  public Handle create(String path, int mode) {
    store.requireWritable(path);
    OpenFile file = local.acquire(path, () -> OpenFile.created(parts, path, mode));
    try {
      Handle handle =
          new FileHandles.Writing(
              file, local, file.addWriter(/* truncate= */ true, /* wasOpen= */ false));
      times.entryChanged(path, parts.clock().currentMillis());
      createListener.accept(path);
      return handle;
    } catch (RuntimeException e) {
      local.release(file);
      throw e;
    }
  }

  @Override
  public void truncate(String path, long sizeBytes) {
    try (Handle file = openToWrite(path, /* truncate= */ false)) {
      file.resize(sizeBytes);
    }
  }

  @Override
  public void setMode(String path, int mode) {
    // A file without a stored time shows that of its version, which the new version must keep.
    Optional<Instant> shown = Optional.of(stat(path).modified());
    change(
        path,
        old ->
            old.mode().equals(Optional.of(mode))
                ? old
                : new FileAttributes(
                    old.kind(), old.modified().or(() -> shown), Optional.of(mode), old.sparse()));
  }

  @Override
  public void setModified(String path, Instant time) {
    if (local.file(path).isEmpty() && lookUp(path) instanceof Found.Folder folder) {
      setFolderTime(path, folder, time);
      return;
    }
    change(
        path, old -> new FileAttributes(old.kind(), Optional.of(time), old.mode(), old.sparse()));
  }

  /// Sets a folder's time in the store if possible, and otherwise only for this mount.
  private void setFolderTime(String path, Found.Folder folder, Instant time) {
    if (time.equals(times.shown(path, folder.modified()))) {
      return;
    }
    long stamp = lookupCache.stamp();
    Optional<Instant> stored = store.findFolder(path).flatMap(Found.Folder::modified);
    lookupCache.put(path, new Found.Folder(stored), stamp);
    times.set(path, time, stored);
    try {
      if (stored.isPresent() && store.storeFolderTime(path, time, time.isAfter(stored.get()))) {
        lookupCache.forget(path);
        times.forget(path);
      }
    } catch (MillraceException _) {
      // `tar` and `rsync -a` must succeed even if the user may not write the folder's marker.
    }
  }

  /// Changes a file's attributes. Changes to folders are silently ignored, so that `cp -a` and
  /// `rsync -a` succeed.
  ///
  /// The store changes attributes by creating a copy of the version. If the file is open, it is
  /// switched to that copy.
  private void change(String path, UnaryOperator<FileAttributes> change) {
    if (stat(path).kind() == Entry.Kind.FOLDER) {
      return;
    }
    Runnable inStore =
        () -> {
          Found.File current = file(path);
          FileAttributes changed = change.apply(current.attributes());
          if (!changed.equals(current.attributes())) {
            Found.File copy = store.setAttributes(current, changed);
            local.file(path).ifPresent(open -> open.rebaseOnCopy(copy));
            lookupCache.forget(path);
          }
        };
    // An open file skips `inStore` if it has unsaved changes, because its next upload will include
    // the new attributes.
    local.file(path).ifPresentOrElse(open -> open.changeAttributes(change, inStore), inStore);
  }

  @Override
  public void makeLink(String path, String target) {

    byte[] bytes = target.getBytes(UTF_8);
    Instant now = Instant.ofEpochMilli(parts.clock().currentMillis());
    FileAttributes link =
        new FileAttributes(
            FileAttributes.Kind.LINK,
            Optional.of(now),
            /* mode= */ Optional.empty(),
            /* sparse= */ false);
    Found.File stored =
        store.store(
            path, Optional.empty(), bytes.length, link, () -> new ByteArrayInputStream(bytes));
    entryChanged(path, stored.createdMillis());
  }

  /// Emulates a hard link by copying the file with its attributes.
  @Override
  public void duplicate(String from, String to) {
    local.file(from).ifPresent(OpenFile::store);
    Found.File source = file(from);
    FileAttributes old = source.attributes();
    Optional<Instant> modified = Optional.of(entry(source).modified());
    var attributes = new FileAttributes(old.kind(), modified, old.mode(), old.sparse());
    entryChanged(to, store.copy(source.ref(), to, attributes).createdMillis());
  }

  /// Creates a folder by storing its marker. `store.key` is called first only to validate the name.
  /// If the user may write the marker but not list it, the folder is also remembered locally.
  @Override
  public void makeFolder(String path) {
    store.key(path);
    Found.File marker = store.storeFolder(path, FileAttributes.NONE);
    entryChanged(path, marker.createdMillis());
    times.forget(path);
    // A parent with a time is readable as a whole, on a node that gives a new folder its marker's
    // time.
    if (lookupCache.get(TreePaths.parent(path)).orElse(null) instanceof Found.Folder parent
        && parent.modified().isPresent()) {
      var created = new Found.Folder(Optional.of(Instant.ofEpochMilli(marker.createdMillis())));
      lookupCache.put(path, created, lookupCache.stamp());
    } else if (find(path) instanceof Found.Nothing) {
      local.addFolder(path);
    }
  }

  private void entryChanged(String path, long timeMillis) {
    lookupCache.forget(path);
    times.entryChanged(path, timeMillis);
  }

  /// Stores a marker for the parent folder of a path that is about to be removed, if the folder
  /// would otherwise disappear.
  private void preserveParentFolder(String path) {
    String folder = TreePaths.parent(path);
    long stamp = lookupCache.stamp();
    if (!lookupCache.hasOtherFilesBeside(path)
        && store.isLastInFolder(path, file -> lookupCache.addSeenFile(file, stamp))) {
      try {
        var _ = store.storeFolder(folder, FileAttributes.NONE);
      } catch (MillraceException _) {
        // Deleting must work even on a full disk or without write permission, so keep the folder in
        // memory instead.
        if (!folder.isEmpty()) {
          local.addFolder(folder);
        }
      }
    }
  }

  @Override
  public void removeFolder(String path) {
    Optional<Found.File> marker = requireEmpty(path);
    preserveParentFolder(path);
    entryChanged(path, marker.map(store::delete).orElseGet(parts.clock()::currentMillis));
    local.dropFolder(path);
    times.forget(path);
  }

  /// Fails with ENOTEMPTY unless a folder is empty.
  ///
  /// @return the folder's marker object, whose key is the folder's name followed by `/`
  private Optional<Found.File> requireEmpty(String path) {
    // Two keys are enough to tell, because at most one of them is the marker.
    List<Found.File> inside = store.filesUnder(path, 2);
    if (local.hasNamesUnder(path)
        || inside.stream().anyMatch(file -> !store.path(file).equals(path + "/"))) {
      throw ENOTEMPTY.errnoException();
    }
    return inside.stream().findFirst();
  }

  @Override
  public void remove(String path) {
    Optional<OpenFile> open = local.file(path);
    try {
      if (open.isEmpty()) {
        times.entryChanged(path, removeStored(path));
      } else {
        preserveParentFolder(path);
        open.get().remove();
      }
    } finally {
      lookupCache.forget(path);
    }
  }

  /// Deletes the current version of a file that isn't open, and returns the time of that. The store
  /// deletes only the version that it is given, so the cached one can be tried first.
  private long removeStored(String path) {
    if (lookupCache.get(path).orElse(null) instanceof Found.File known) {
      preserveParentFolder(path);
      try {
        return store.delete(known);
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.INPUT_CHANGED && e.code() != ErrorCode.NO_SUCH_KEY) {
          throw e;
        }
      }
    }
    Found.File current = file(path);
    preserveParentFolder(path);
    return store.delete(current);
  }

  /// Removes a file that is still open. Until it is closed, calls refer to it by the path `hidden`.
  @Override
  public void removeOpen(String path, String hidden) {
    remove(path);
    local.moveFile(path, hidden);
  }

  @Override
  public void rename(String from, String to) {
    if (!TreePaths.parent(from).equals(TreePaths.parent(to))) {
      preserveParentFolder(from);
    }
    try {
      if (stat(from).kind() == Entry.Kind.FOLDER) {
        renameFolder(from, to);
      } else {
        local.file(from).ifPresent(OpenFile::store);
        long timeMillis = moveFile(file(from), to).createdMillis();
        times.entryChanged(from, timeMillis);
        times.entryChanged(to, timeMillis);
        local.moveFile(from, to).ifPresent(open -> open.moveTo(to));
      }
    } finally {
      lookupCache.forget(from);
      lookupCache.forget(to);
    }
  }

  /// Renames a folder atomically. If it has too many files for that, this fails with EXDEV, as if
  /// the destination were on another file system. The `mv` command then moves them one by one.
  private void renameFolder(String from, String to) {
    requireEmpty(to);
    Map<String, OpenFile> open = local.filesUnder(from);
    open.values().forEach(OpenFile::store);
    try {
      store.moveFolder(from, to);
    } catch (MillraceException e) {
      switch (e.code()) {
        case UNSUPPORTED, TOO_LARGE -> moveEachFile(from, to);
        case PRECONDITION_FAILED -> throw ENOTEMPTY.errnoException();
        case INVALID_KEY -> throw ENAMETOOLONG.errnoException();
        default -> throw e;
      }
    } finally {
      lookupCache.forgetAll();
    }
    local.moveFolder(from, to);
    times.moved(from, to);
    times.forget(TreePaths.parent(from));
    times.forget(TreePaths.parent(to));
    open.forEach((path, file) -> {
      if (find(to + path.substring(from.length())) instanceof Found.File moved) {
        file.rebaseOnCopy(moved);
      }
    });
  }

  /// Renames a folder of few files that the node can't rename atomically. All new names are
  /// validated before any file is moved.
  private void moveEachFile(String from, String to) {
    List<Found.File> files = store.filesUnder(from, Limits.PAGE_ENTRIES);
    if (files.size() == Limits.PAGE_ENTRIES) {
      throw EXDEV.errnoException();
    }
    UnaryOperator<String> moved = path -> to + path.substring(from.length());
    files.forEach(file -> store.key(moved.apply(store.path(file))));
    files.forEach(file -> moveFile(file, moved.apply(store.path(file))));
  }

  private Found.File moveFile(Found.File file, String to) {
    Found.File moved = store.move(file, to);
    local.file(store.path(file)).ifPresent(open -> open.rebaseOnCopy(moved));
    return moved;
  }

  @Override
  public long freeBytes() {
    return parts.scratch().folder().toFile().getUsableSpace();
  }

  /// Fails all current and future calls to the store.
  @Override
  public void close() {
    deadline.close();
  }
}
