package dev.millrace.volumes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of an open disk, as long as they are those that the store knows. When the disk has
/// vanished, or a folder or segment was replaced, the disk is *absent* until it is opened again.
/// Nothing is then opened or changed, because the store's state describes other files. Thread-safe.
final class CheckedDisk implements DiskIo {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedDisk.class);

  private final DiskIo disk;
  private final Path root;

  /// The lock file stands for the disk's folder. It stays open, so no new file can get its key.
  private final int lockKey;

  /// The keys of the folders in use. One that has vanished has [DiskIo#NO_FILE].
  private final Map<Path, Integer> folders = new ConcurrentHashMap<>();

  private final AtomicBoolean absent = new AtomicBoolean();

  /// A call was refused because the disk is absent. That says nothing about its data.
  static final class AbsentException extends IOException {
    private static final long serialVersionUID = 1;

    private AbsentException(Path root) {
      super("disk " + root + " has vanished or was replaced: put it back, and restart the node");
    }
  }

  /// @param root the disk's folder, whose lock the caller holds
  CheckedDisk(DiskIo disk, Path root) throws IOException {
    this.disk = disk;
    this.root = root;
    this.lockKey = disk.key(root.resolve(LOCK_FILE));
  }

  /// Whether an earlier check has found the disk absent. Does not block.
  boolean isAbsent() {
    return absent.get();
  }

  /// Makes the disk absent, because `file` is not the one that the store knows.
  AbsentException markAbsent(Path file) {
    if (!absent.getAndSet(true)) {
      LOG.error("event=disk-vanished path={} file={}", root, file);
    }
    return new AbsentException(root);
  }

  /// Fails when the disk is absent, or the folder was replaced. The folder may be missing.
  void check(Path folder) throws IOException {
    Path lock = root.resolve(LOCK_FILE);
    if (isAbsent() || disk.key(lock) != lockKey) {
      throw markAbsent(lock);
    }
    try {
      folders.compute(
          folder,
          (_, known) -> {
            int key = uncheckedKey(folder);
            if (known != null && key != NO_FILE && key != known) {
              throw new UncheckedIOException(markAbsent(folder));
            }
            return key;
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private int uncheckedKey(Path folder) {
    try {
      return disk.key(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void checkParent(Path file) throws IOException {
    Path parent = file.getParent();
    check(parent == null ? root : parent);
  }

  @Override
  public int key(Path path) throws IOException {
    return disk.key(path);
  }

  @Override
  public boolean exists(Path path) {
    return disk.exists(path);
  }

  @Override
  public List<String> list(Path folder) throws IOException {
    check(folder);
    return disk.list(folder);
  }

  @Override
  public void createFolder(Path folder) throws IOException {
    checkParent(folder);
    folders.remove(folder);
    disk.createFolder(folder);
    check(folder);
  }

  @Override
  public void syncFolder(Path folder) throws IOException {
    disk.syncFolder(folder);
    check(folder);
  }

  @Override
  public SegmentFile create(Path file) throws IOException {
    checkParent(file);
    return disk.create(file);
  }

  @Override
  public SegmentFile open(Path file) throws IOException {
    checkParent(file);
    return disk.open(file);
  }

  @Override
  public void move(Path from, Path to) throws IOException {
    checkParent(to);
    disk.move(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    checkParent(file);
    disk.delete(file);
    folders.remove(file);
  }

  @Override
  public Space space(Path folder) throws IOException {
    return disk.space(folder);
  }

  @Override
  public AutoCloseable lock(Path folder) throws IOException {
    return disk.lock(folder);
  }
}
