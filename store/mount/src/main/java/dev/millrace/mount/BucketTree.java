package dev.millrace.mount;

import static dev.millrace.mount.Errno.EILSEQ;
import static dev.millrace.mount.Errno.EISDIR;
import static dev.millrace.mount.Errno.ENAMETOOLONG;
import static dev.millrace.mount.Errno.ENOENT;
import static dev.millrace.mount.Errno.ENOTEMPTY;
import static dev.millrace.mount.Errno.EOVERFLOW;
import static dev.millrace.mount.Errno.EXDEV;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.Limits;
import dev.millrace.client.Files;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.FileAttributes;
import dev.millrace.mount.StoredFolder.Found;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The objects under a prefix as files and folders, with the rights of the caller. Thread-safe.
/// libfuse runs no other call on a path while that path, or a folder above it, is renamed or
/// removed.
public final class BucketTree implements FileTree, AutoCloseable {
  private static final long CACHE_BYTES = 48 * ByteUnits.MIB;
  private static final int FOLDER_MODE = 0755;
  private static final int MOST_LINK_BYTES = 4095;

  /// A listing is in memory as a whole.
  private static final int MOST_NAMES = 500_000;

  private final Deadline deadline;
  private final StoredFolder store;
  private final OpenFile.Tools tools;
  private final Lookups lookups;
  private final LocalNames local = new LocalNames();

  /// The store keeps no time and no mode for folders.
  private final Entry folder;

  /// Makes no call yet.
  ///
  /// @param prefix empty, or it ends with `/`
  /// @param silence how long a call to the store may be without progress
  /// @param scratch a local folder for files that are being written
  /// @param copies is told each written file that may be a copy of one that was read
  public BucketTree(
      Files files,
      BucketName bucket,
      String prefix,
      Duration silence,
      Path scratch,
      Clock clock,
      Consumer<MoveOperations.Copied> copies) {
    this.deadline = new Deadline(silence, clock);
    this.store = new StoredFolder(files, bucket, prefix, deadline, copies);
    this.tools = new OpenFile.Tools(store, new BlockCache(CACHE_BYTES), scratch, clock);
    this.lookups = new Lookups(clock);
    this.folder =
        new Entry(Entry.Kind.FOLDER, 0, Instant.ofEpochMilli(clock.currentMillis()), FOLDER_MODE);
  }

  /// Whether the store has no file here. Fails when the bucket can't be listed.
  public boolean isEmpty() {
    return store.under("", 1).isEmpty();
  }

  /// The names of the open files whose changes are not stored.
  public List<String> unsaved() {
    return local.filesUnder("").entrySet().stream()
        .filter(open -> open.getValue().unsaved())
        .map(open -> store.name(open.getKey()))
        .sorted()
        .toList();
  }

  @Override
  public Entry stat(String path) {
    Optional<OpenFile> open = local.file(path);
    if (open.isPresent()) {
      return open.get().entry();
    }
    if (path.isEmpty() || local.isFolder(path)) {
      return folder;
    }
    return entry(lookups.get(path).orElseGet(() -> find(path)));
  }

  private Entry entry(Found found) {
    return switch (found) {
      case Found.Nothing _ -> throw ENOENT.refusal();
      case Found.Folder _ -> folder;
      case Found.File file ->
          OpenFile.entry(file.sizeBytes(), file.createdMillis(), file.attributes());
    };
  }

  private Found find(String path) {
    long stamp = lookups.stamp();
    Found found = store.find(path);
    lookups.put(path, found, stamp);
    return found;
  }

  /// The current version.
  private Found.File file(String path) {
    return switch (find(path)) {
      case Found.Nothing _ -> throw ENOENT.refusal();
      case Found.Folder _ -> throw EISDIR.refusal();
      case Found.File file -> file;
    };
  }

  @Override
  public Map<String, Entry.Kind> list(String path) {
    Map<String, Entry.Kind> names = new LinkedHashMap<>();
    String head = path.isEmpty() ? "" : path + "/";
    long stamp = lookups.stamp();
    // A folder comes after the key with its name, and so replaces it.
    store.list(
        path,
        (name, found) -> {
          if (isFileName(name)) {
            names.put(name, entry(found).kind());
            lookups.put(head + name, found, stamp);
          }
          if (names.size() > MOST_NAMES) {
            throw EOVERFLOW.refusal();
          }
        });
    local.addTo(names, path);
    return names;
  }

  /// Whether a part of a key can be the name of a file or a folder.
  public static boolean isFileName(String name) {
    return !name.isEmpty()
        && !name.equals(".")
        && !name.equals("..")
        && name.getBytes(UTF_8).length <= FuseAdapter.NAME_BYTES;
  }

  @Override
  public byte[] readLink(String path) {
    Found.File link = file(path);
    if (link.sizeBytes() > MOST_LINK_BYTES) {
      throw ENAMETOOLONG.refusal();
    }
    ByteArrayOutputStream target = new ByteArrayOutputStream();
    if (link.sizeBytes() > 0) {
      store.read(link, 0, link.sizeBytes(), target);
    }
    return target.toByteArray();
  }

  private OpenFile acquire(String path) {
    return local
        .acquire(path)
        .orElseGet(() -> {
          Found.File current = file(path);
          store.opened(current);
          return local.acquire(path, () -> OpenFile.of(tools, path, current));
        });
  }

  @Override
  public Handle openToRead(String path) {
    return new Reading(acquire(path));
  }

  @Override
  public Handle openToWrite(String path, boolean emptied) {
    store.requireWritable(path);
    return writing(acquire(path), emptied);
  }

  @Override
  public Handle create(String path, int mode) {
    store.requireWritable(path);
    return writing(local.acquire(path, () -> OpenFile.created(tools, path, mode)), true);
  }

  private Handle writing(OpenFile file, boolean emptied) {
    try {
      if (emptied) {
        file.empty();
      }
      return new Writing(file);
    } catch (RuntimeException e) {
      local.release(file);
      throw e;
    }
  }

  /// Runs something that may store a file, and then forgets what was known of its name.
  private void storing(OpenFile file, Consumer<OpenFile> action) {
    try {
      action.accept(file);
    } finally {
      file.path().ifPresent(lookups::forget);
    }
  }

  @Override
  public void truncate(String path, long sizeBytes) {
    OpenFile file = acquire(path);
    try {
      file.resize(sizeBytes);
      if (!file.hasWriters()) {
        storing(file, OpenFile::store);
      }
    } finally {
      local.release(file);
    }
  }

  @Override
  public void setMode(String path, int mode) {
    change(
        path,
        old -> new FileAttributes(old.kind(), old.modified(), Optional.of(mode), old.sparse()));
  }

  @Override
  public void setModified(String path, Instant time) {
    change(
        path, old -> new FileAttributes(old.kind(), Optional.of(time), old.mode(), old.sparse()));
  }

  /// Ignores a change of a folder, so that `cp -a` and `rsync -a` succeed.
  private void change(String path, UnaryOperator<FileAttributes> change) {
    if (stat(path).kind() == Entry.Kind.FOLDER) {
      return;
    }
    Runnable inStore =
        () -> {
          Found.File current = file(path);
          FileAttributes changed = change.apply(current.attributes());
          if (!changed.equals(current.attributes())) {
            copy(current, path, changed);
            lookups.forget(path);
          }
        };
    local.file(path).ifPresentOrElse(open -> open.change(change, inStore), inStore);
  }

  @Override
  public void makeLink(String path, String target) {
    if (target.indexOf(StoredFolder.UNDECODED) >= 0) {
      throw EILSEQ.refusal();
    }
    byte[] bytes = target.getBytes(UTF_8);
    Instant now = Instant.ofEpochMilli(tools.clock().currentMillis());
    FileAttributes link =
        new FileAttributes(FileAttributes.Kind.LINK, Optional.of(now), Optional.empty(), false);
    store.store(path, bytes.length, link, () -> new ByteArrayInputStream(bytes));
    lookups.forget(path);
  }

  @Override
  public void makeFolder(String path) {
    store.key(path);
    local.addFolder(path);
  }

  @Override
  public void removeFolder(String path) {
    requireEmpty(path).ifPresent(store::delete);
    local.keepFolderOf(path);
    local.dropFolder(path);
    lookups.forget(path);
  }

  /// @return the object whose key is the folder's name and a `/`. Some tools mark folders so
  private Optional<Found.File> requireEmpty(String path) {
    List<Found.File> inside = store.under(path, 2);
    if (local.hasNamesUnder(path)
        || inside.stream().anyMatch(file -> !store.path(file).equals(path + "/"))) {
      throw ENOTEMPTY.refusal();
    }
    return inside.stream().findFirst();
  }

  @Override
  public void remove(String path) {
    Optional<OpenFile> open = local.file(path);
    local.keepFolderOf(path);
    if (open.isEmpty()) {
      store.delete(file(path));
    } else {
      open.get()
          .remove(() -> {
            if (find(path) instanceof Found.File stored) {
              store.delete(stored);
            }
          });
    }
    lookups.forget(path);
  }

  @Override
  public void removeOpen(String path, String hidden) {
    remove(path);
    local.moveFile(path, hidden);
  }

  @Override
  public void rename(String from, String to) {
    local.keepFolderOf(from);
    try {
      if (stat(from).kind() == Entry.Kind.FOLDER) {
        renameFolder(from, to);
      } else {
        local.file(from).ifPresent(OpenFile::store);
        move(List.of(file(from)), from, to);
        local.moveFile(from, to).ifPresent(open -> open.moveTo(to));
      }
    } finally {
      lookups.forget(from);
      lookups.forget(to);
    }
  }

  /// A larger folder is refused as if it lay on another disk. `mv` then moves it file by file.
  private void renameFolder(String from, String to) {
    requireEmpty(to);
    local.filesUnder(from).values().forEach(OpenFile::store);
    List<Found.File> inside = store.under(from, Limits.PAGE_ENTRIES);
    if (inside.size() == Limits.PAGE_ENTRIES) {
      throw EXDEV.refusal();
    }
    try {
      move(inside, from, to);
    } finally {
      lookups.forgetAll();
    }
    local.moveFolder(from, to);
  }

  /// Copies all files before it deletes one, so that a failure loses none.
  private void move(List<Found.File> files, String from, String to) {
    UnaryOperator<String> moved = path -> to + path.substring(from.length());
    files.forEach(file -> store.key(moved.apply(store.path(file))));
    files.forEach(file -> copy(file, moved.apply(store.path(file)), file.attributes()));
    files.forEach(store::delete);
  }

  private void copy(Found.File file, String to, FileAttributes attributes) {
    Found.File copy = store.copy(file, to, attributes);
    local.file(store.path(file)).ifPresent(open -> open.copied(file, copy));
  }

  @Override
  public long freeBytes() {
    return tools.scratch().toFile().getUsableSpace();
  }

  /// Fails all calls to the store, also those that are under way.
  @Override
  public void close() {
    deadline.close();
  }

  private final class Reading implements Handle {
    private final OpenFile file;

    Reading(OpenFile file) {
      this.file = file;
    }

    @Override
    public void read(ByteBuffer target, long offset) {
      file.read(target, offset);
    }

    @Override
    public void sync() {
      storing(file, OpenFile::store);
    }

    @Override
    public void close() {
      local.release(file);
    }
  }

  private final class Writing implements Handle {
    private final OpenFile file;

    Writing(OpenFile file) {
      this.file = file;
      file.addWriter();
    }

    @Override
    public void read(ByteBuffer target, long offset) {
      file.read(target, offset);
    }

    @Override
    public void write(ByteBuffer source, long offset) {
      file.write(source, offset);
    }

    @Override
    public void flush() {
      storing(file, OpenFile::flush);
    }

    @Override
    public void sync() {
      storing(file, OpenFile::store);
    }

    @Override
    public void close() {
      try {
        storing(file, OpenFile::removeWriter);
      } finally {
        local.release(file);
      }
    }
  }
}
