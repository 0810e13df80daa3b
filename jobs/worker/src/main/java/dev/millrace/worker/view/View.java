package dev.millrace.worker.view;

import dev.millrace.base.Clock;
import dev.millrace.base.LruMap;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.mount.BlockCache;
import dev.millrace.mount.Deadline;
import dev.millrace.mount.Entry;
import dev.millrace.mount.Errno;
import dev.millrace.mount.FileTree;
import dev.millrace.program.StoredFile;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A read-only folder of stored files, which a command reads through FUSE or as a copy. Its
/// contents never change, except that [#fill] can fill an empty view. A file is looked up in the
/// store when it is first needed. Thread-safe.
final class View implements FileTree, AutoCloseable {
  /// All files have the same time and mode, because a job's result may depend only on names and
  /// contents.
  static final Instant MODIFIED = Instant.parse("2000-01-01T00:00:00Z");

  static final Entry FOLDER =
      new Entry(Entry.Kind.FOLDER, /* sizeBytes= */ 0, MODIFIED, /* mode= */ 0555, /* links= */ 1);
  private static final int FILE_MODE = 0444;

  /// How long a read may go without progress. It is longer than the store's own retries take, so
  /// that the store's more specific error is reported.
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /// The limit on cached `StoredFile`s. For a small file, that object contains the file's bytes, so
  /// keeping one for every file of a large folder would take too much memory.
  private static final int MAX_CACHED_FILES = 2000;

  private final BlockCache cache;
  private final Deadline deadline = new Deadline(IDLE_TIMEOUT, Clock.system());

  /// The files that the view was given directly, which need no lookup and are never evicted.
  private final Map<String, StoredFile> preloadedFiles = new ConcurrentHashMap<>();

  private final LruMap<String, StoredFile> fileCache = new LruMap<>(MAX_CACHED_FILES);

  /// Counts the bytes read from large files, which bypass the page cache for their first scans.
  private final DirectReads directReads = new DirectReads();

  /// The paths of all files. Folders aren't listed: one exists if a path lies below it.
  private volatile NavigableSet<String> paths;

  /// Whether this view holds the inputs of a `Subprocess` such as the SQL engine. Those files are
  /// read in ranges, and large ones may bypass the kernel's page cache.
  private volatile boolean randomAccess;

  /// Looks a path up in the store.
  private volatile Function<String, StoredFile> finder;

  private volatile @Nullable MillraceException failure;

  View(Collection<String> paths, Function<String, StoredFile> finder, BlockCache cache) {
    this.paths = new TreeSet<>(paths);
    this.finder = finder;
    this.cache = cache;
  }

  View(Map<String, StoredFile> files, BlockCache cache) {
    this(files.keySet(), path -> Objects.requireNonNull(files.get(path)), cache);
    preloadedFiles.putAll(files);
  }

  Collection<String> paths() {
    return paths;
  }

  /// Gives an empty view the inputs of a [Subprocess]. This is the only time that a view's contents
  /// change, so call it before the process looks into the view.
  void fill(Map<String, StoredFile> files) {
    randomAccess = true;
    preloadedFiles.putAll(files);
    paths = new TreeSet<>(files.keySet());
  }

  /// Replaces the function that looks up files. When a job's tasks share a view, lookups must go
  /// through the newest task, whose permission to read the store is the most recent.
  void setFinder(Function<String, StoredFile> other) {
    finder = other;
  }

  /// The latest failure to look up or read a stored file. The program saw only an `errno` for it.
  Optional<MillraceException> failure() {
    return Optional.ofNullable(failure);
  }

  StoredFile file(String path) {
    StoredFile file = fileCache.get(path).orElse(preloadedFiles.get(path));
    if (file == null) {
      file = deadline.call(Text.printable(path), _ -> finder.apply(path));
      fileCache.put(path, file);
    }
    return file;
  }

  private StoredFile fileOrRecordFailure(String path) {
    if (!paths.contains(path)) {
      throw Errno.ENOENT.errnoException();
    }
    try {
      return file(path);
    } catch (MillraceException e) {
      failure = e;
      throw e;
    }
  }

  /// Returns the paths below a folder, where `""` is the root. `0` is the character after `/`, so
  /// the range from `a/` up to `a0` holds exactly the paths that start with `a/`.
  private SortedSet<String> under(String folder) {
    return folder.isEmpty() ? paths : paths.subSet(folder + "/", folder + "0");
  }

  @Override
  public Entry stat(String path) {
    // The root, and any path with files below it, is a folder. Any other is a file, or missing.
    return !path.isEmpty() && under(path).isEmpty()
        ? new Entry(
            Entry.Kind.FILE,
            fileOrRecordFailure(path).sizeBytes(),
            MODIFIED,
            FILE_MODE,
            /* links= */ 1)
        : FOLDER;
  }

  @Override
  public Map<String, Entry.Kind> list(String folder) {
    Map<String, Entry.Kind> names = new LinkedHashMap<>();
    for (String path : under(folder)) {
      String[] parts = path.substring(folder.isEmpty() ? 0 : folder.length() + 1).split("/", 2);
      names.put(parts[0], parts.length == 1 ? Entry.Kind.FILE : Entry.Kind.FOLDER);
    }
    return names;
  }

  @Override
  public Handle openToRead(String path) {
    StoredFile file = fileOrRecordFailure(path);
    BlockCache.Source source =
        (offset, length, sink) ->
            deadline.call(
                Text.printable(path),
                progress -> {
                  file.transferTo(offset, length, progress.watching(sink));
                  return length;
                });
    Handle blocks =
        randomAccess
            ? cache.openForRanges(file.sizeBytes(), source)
            : cache.open(file.sizeBytes(), source);
    boolean direct = randomAccess && directReads.shouldBypassCache(path, file.sizeBytes());
    return new Handle() {
      @Override
      public boolean bypassesPageCache() {
        return direct;
      }

      @Override
      public void read(ByteBuffer target, long offset) {
        try {
          if (direct) {
            directReads.count(path, target.remaining());
          }
          blocks.read(target, offset);
        } catch (MillraceException e) {
          failure = e;
          throw e;
        }
      }

      @Override
      public void close() {
        blocks.close();
      }
    };
  }

  @Override
  public void close() {
    deadline.close();
  }
}
