package dev.millrace.catalog.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.catalog.state.CatalogTables;
import dev.millrace.catalog.state.CatalogTables.Applied;
import dev.millrace.catalog.state.CatalogView;
import dev.millrace.catalog.state.Overlay;
import dev.millrace.catalog.state.StoredFormat;
import dev.millrace.catalog.state.Table;
import dev.millrace.wire.catalog.ValueCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractImmutableNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Stores the catalog's tables as RocksDB column families. See decision 10.
///
/// RocksDB's write-ahead log is disabled, because the Raft log serves that purpose. Recent changes
/// exist only in memory until they are flushed, so the files on disk lag behind the log. Each flush
/// is atomic across all column families and includes the index of the last applied entry. After a
/// crash, the entries after that index are replayed from the Raft log.
///
/// A newer release may add tables, and an older release must still be able to open the database
/// until the cluster is upgraded to a data format that it doesn't know. So opening an existing
/// database creates no column families, and tolerates an unknown one if it is empty. A missing
/// table reads as empty, and is created by its first write.
///
/// Only one thread may call [#write] and the other `CatalogTables` methods, but any thread may call
/// [#read]. Reads verify each block's checksum, so damaged data causes CORRUPT_CATALOG and is never
/// returned.
public final class RocksTables implements CatalogTables, AutoCloseable {
  /// The memory for unflushed changes, across all tables.
  private static final long WRITE_BUFFER_BYTES = 64 * ByteUnits.MIB;

  /// The number of a table's flushed files that triggers a compaction. On a node that stored small
  /// objects, compaction used 1% of the CPU. With this number and `WRITE_BUFFER_BYTES` both halved,
  /// it used 13%.
  private static final int COMPACTION_TRIGGER_FILES = 8;

  /// The size of the block cache that all tables share. Listing a bucket by folders reads one block
  /// per entry. With a quarter of this cache, listing a million keys took three times as long.
  private static final long BLOCK_CACHE_BYTES = 128 * ByteUnits.MIB;

  private static final int BLOOM_BITS_PER_KEY = 10;
  private static final int OPEN_FILES = 256;
  private static final long FILE_BYTES = 64 * ByteUnits.MIB;

  /// The space preallocated for RocksDB's manifest. The default of 4 MiB is too much for a nearly
  /// full disk.
  private static final long MANIFEST_BYTES = 64 * ByteUnits.KIB;

  /// Rows of at least this size, such as those that hold a small file's content, are stored in
  /// RocksDB's separate blob files, so that compaction doesn't copy them repeatedly.
  private static final long BLOB_BYTES = ByteUnits.KIB;

  /// The fraction of the blob files, oldest first, whose rows compaction moves to new files.
  private static final double BLOB_AGE_CUTOFF = 0.05;

  // The default column family holds two rows: the term and index of the last applied log entry, and
  // a marker for the layout of this database.
  private static final byte[] APPLIED_KEY = "applied".getBytes(UTF_8);
  private static final byte[] FORMAT_KEY = "format".getBytes(UTF_8);
  private static final byte[] FORMAT = {0, 0, 0, 1};

  /// An upper bound below every key in the default column family, used to create an empty cursor.
  private static final byte[] BEFORE_ALL = {0};

  private final Path folder;
  private final Deque<AbstractImmutableNativeReference> nativeResources = new ArrayDeque<>();
  private final Map<Table, ColumnFamilyHandle> families = new ConcurrentHashMap<>();
  private final ColumnFamilyOptions compressedOptions;
  private final ColumnFamilyOptions versionOptions;
  private final ColumnFamilyHandle defaultFamily;
  private final RocksDB db;
  private final WriteOptions writeOptions;

  /// Reads the latest state, instead of a snapshot.
  private final ReadOptions latestReadOptions;

  /// Threads hold the read lock to keep the database open, and [#close] takes the write lock.
  private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();

  private volatile Applied applied;

  @GuardedBy("lifetime")
  private boolean closed;

  static {
    RocksDB.loadLibrary();
  }

  /// Opens the tables in `folder`, creating it if necessary.
  ///
  /// @throws MillraceException CORRUPT_CATALOG, HOME_VERSION, IO_ERROR, DISK_FULL
  public RocksTables(Path folder) {
    this.folder = folder;
    boolean opened = false;
    try {
      Files.createDirectories(folder);
      // Every existing RocksDB database has a file called CURRENT.
      boolean fresh = !Files.exists(folder.resolve("CURRENT"));
      refuseMissingCurrentFile(fresh);
      writeOptions = closeLater(new WriteOptions()).setDisableWAL(true);
      latestReadOptions = closeLater(new ReadOptions());
      LRUCache cache = closeLater(new LRUCache(BLOCK_CACHE_BYTES));
      compressedOptions = closeLater(familyOptions(CompressionType.LZ4_COMPRESSION, cache));
      // The `versions` table is stored without compression, because encrypted bytes and random ids
      // don't compress.
      versionOptions =
          closeLater(familyOptions(CompressionType.NO_COMPRESSION, cache))
              .setEnableBlobFiles(true)
              .setMinBlobSize(BLOB_BYTES)
              .setBlobFileSize(FILE_BYTES)
              .setEnableBlobGarbageCollection(true)
              .setBlobGarbageCollectionAgeCutoff(BLOB_AGE_CUTOFF);
      List<String> names = familyNames(fresh);
      List<ColumnFamilyDescriptor> descriptors = names.stream().map(this::descriptor).toList();
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      db =
          closeLater(
              RocksDB.open(closeLater(dbOptions()), folder.toString(), descriptors, handles));
      handles.forEach(this::closeLater);
      defaultFamily = handles.getFirst();
      for (int i = 1; i < names.size(); i++) {
        registerFamily(names.get(i), handles.get(i));
      }
      applied = readApplied();
      checkFormat(fresh);
      StoredFormat.requireSupported(this);
      opened = true;
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "catalog " + folder + ": " + e.getMessage() + ": check the disk", e);
    } finally {
      if (!opened) {
        closeNativeResources();
      }
    }
  }

  /// The column families to open, the default one first.
  private List<String> familyNames(boolean fresh) throws IOException, RocksDBException {
    Set<String> names = new LinkedHashSet<>();
    names.add(new String(RocksDB.DEFAULT_COLUMN_FAMILY, UTF_8));
    if (fresh) {
      Arrays.stream(Table.values()).map(Table::storedName).forEach(names::add);
    } else {
      RocksManifest.checkRecordTypes(folder);
      try (Options options = new Options()) {
        RocksDB.listColumnFamilies(options, folder.toString())
            .forEach(name -> names.add(new String(name, UTF_8)));
      }
    }
    return List.copyOf(names);
  }

  private ColumnFamilyDescriptor descriptor(String name) {
    return new ColumnFamilyDescriptor(
        name.getBytes(UTF_8),
        name.equals(Table.VERSIONS.storedName()) ? versionOptions : compressedOptions);
  }

  /// Associates an opened column family with its table. An unknown family is ignored if it is
  /// empty.
  ///
  /// @throws MillraceException HOME_VERSION for an unknown family that has rows
  private void registerFamily(String name, ColumnFamilyHandle family) throws RocksDBException {
    for (Table table : Table.values()) {
      if (table.storedName().equals(name)) {
        families.put(table, family);
        return;
      }
    }
    try (RocksIterator rows = db.newIterator(family, latestReadOptions)) {
      rows.seekToFirst();
      // `status` throws if the iterator has hit an error.
      rows.status();
      if (rows.isValid()) {
        throw ValueCodec.newerReleaseError("its table '" + Text.printable(name) + "'");
      }
    }
  }

  /// Fails if there are table files but no CURRENT file. CURRENT must have been lost, and RocksDB
  /// would otherwise start an empty catalog.
  private void refuseMissingCurrentFile(boolean fresh) throws IOException {
    if (!fresh) {
      return;
    }
    try (Stream<Path> files = Files.list(folder)) {
      Optional<Path> table =
          files.filter(file -> file.getFileName().toString().endsWith(".sst")).findAny();
      if (table.isPresent()) {
        throw new MillraceException(
            ErrorCode.CORRUPT_CATALOG,
            "catalog %s/CURRENT: it is missing, but its tables are there: restore it with 'millrace catalog restore'"
                .formatted(folder));
      }
    }
  }

  private static DBOptions dbOptions() {
    return new DBOptions()
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        .setAtomicFlush(true)
        .setParanoidChecks(true)
        .setMaxOpenFiles(OPEN_FILES)
        .setDbWriteBufferSize(WRITE_BUFFER_BYTES)
        .setMaxBackgroundJobs(2)
        .setBytesPerSync(ByteUnits.MIB)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(2)
        .setMaxLogFileSize(ByteUnits.MIB)
        .setManifestPreallocationSize(MANIFEST_BYTES)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  private ColumnFamilyOptions familyOptions(CompressionType compression, LRUCache cache) {
    BloomFilter bloom = closeLater(new BloomFilter(BLOOM_BITS_PER_KEY));
    return new ColumnFamilyOptions()
        .setWriteBufferSize(WRITE_BUFFER_BYTES)
        .setTargetFileSizeBase(FILE_BYTES)
        .setLevel0FileNumCompactionTrigger(COMPACTION_TRIGGER_FILES)
        .setCompressionType(compression)
        .setLevelCompactionDynamicLevelBytes(true)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setFilterPolicy(bloom)
                .setFormatVersion(6)
                .setBlockSize(8 * ByteUnits.KIB));
  }

  private <T extends AbstractImmutableNativeReference> T closeLater(T reference) {
    nativeResources.push(reference);
    return reference;
  }

  private void closeNativeResources() {
    while (!nativeResources.isEmpty()) {
      nativeResources.pop().close();
    }
  }

  /// Checks the marker that identifies the layout of this database. A missing marker is written if
  /// the database is new or has applied no entry. The marker is separate from the data format of
  /// the rows, which [StoredFormat] checks.
  private void checkFormat(boolean fresh) throws RocksDBException {
    byte[] format = db.get(defaultFamily, latestReadOptions, FORMAT_KEY);
    if (format == null && (fresh || applied.equals(Applied.NOTHING))) {
      db.put(defaultFamily, writeOptions, FORMAT_KEY, FORMAT);
    } else if (!Arrays.equals(format, FORMAT)) {
      throw new MillraceException(
          ErrorCode.HOME_VERSION,
          "catalog %s: format %s is not this version's, and may be newer: start the version that wrote it"
              .formatted(folder, format == null ? "none" : Arrays.toString(format)));
    }
  }

  private Applied readApplied() throws RocksDBException {
    byte[] value = db.get(defaultFamily, latestReadOptions, APPLIED_KEY);
    if (value == null) {
      return Applied.NOTHING;
    }
    ByteBuffer buffer = ByteBuffer.wrap(value);
    return new Applied(buffer.getLong(), buffer.getLong());
  }

  /// Returns a table's column family, and creates it when it is missing. Only the writing thread
  /// calls this.
  private ColumnFamilyHandle familyToWrite(Table table) throws RocksDBException {
    ColumnFamilyHandle family = families.get(table);
    if (family == null) {
      family = closeLater(db.createColumnFamily(descriptor(table.storedName())));
      families.put(table, family);
    }
    return family;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return get(latestReadOptions, table, key);
  }

  private byte @Nullable [] get(ReadOptions options, Table table, byte[] key) {
    try {
      ColumnFamilyHandle family = families.get(table);
      return family == null ? null : db.get(family, options, key);
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    }
  }

  @Override
  public CatalogView.RowCursor rowsBefore(Table table, byte @Nullable [] end) {
    return new Cursor(table, latestReadOptions, end);
  }

  /// Runs `reader` on a consistent snapshot, without blocking writes.
  ///
  /// @throws MillraceException UNAVAILABLE if the tables are closed, or whatever the reader throws
  public <R> R read(Function<CatalogView, R> reader) {
    lifetime.readLock().lock();
    try {
      requireOpen();
      Snapshot snapshot = db.getSnapshot();
      try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
        return reader.apply(new SnapshotView(options));
      } finally {
        db.releaseSnapshot(snapshot);
      }
    } finally {
      lifetime.readLock().unlock();
    }
  }

  @GuardedBy("lifetime")
  private void requireOpen() {
    if (closed) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "catalog " + folder + ": it is closed: try again later");
    }
  }

  private final class SnapshotView implements CatalogView {
    private final ReadOptions options;

    SnapshotView(ReadOptions options) {
      this.options = options;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
      return RocksTables.this.get(options, table, key);
    }

    @Override
    public RowCursor rowsBefore(Table table, byte @Nullable [] end) {
      return new Cursor(table, options, end);
    }
  }

  @Override
  public void write(Overlay changes, Applied after) {
    try (WriteBatch batch = new WriteBatch()) {
      for (Table table : Table.values()) {
        for (Map.Entry<byte[], Optional<byte[]>> change : changes.changes(table).entrySet()) {
          ColumnFamilyHandle family = familyToWrite(table);
          if (change.getValue().isPresent()) {
            batch.put(family, change.getKey(), change.getValue().get());
          } else {
            batch.delete(family, change.getKey());
          }
        }
      }
      putApplied(batch, after);
      db.write(writeOptions, batch);
      applied = after;
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    }
  }

  private void putApplied(WriteBatch batch, Applied after) throws RocksDBException {
    batch.put(
        defaultFamily,
        APPLIED_KEY,
        ByteBuffer.allocate(16).putLong(after.term()).putLong(after.index()).array());
  }

  /// Overwrites the recorded term and index of the last applied entry, for a catalog that is
  /// starting a new log.
  public void resetAppliedPosition(Applied position) {
    try (WriteBatch batch = new WriteBatch()) {
      putApplied(batch, position);
      db.write(writeOptions, batch);
      applied = position;
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    }
  }

  @Override
  public Applied applied() {
    return applied;
  }

  /// Flushes all changes that are only in memory to files. Thread-safe.
  ///
  /// @throws MillraceException UNAVAILABLE when closed
  public void flush() {
    lifetime.readLock().lock();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      requireOpen();
      List<ColumnFamilyHandle> all = new ArrayList<>(families.values());
      all.add(defaultFamily);
      db.flush(options, all);
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    } finally {
      lifetime.readLock().unlock();
    }
  }

  /// Creates a checkpoint of the current state in `target`, which must not exist. Table files are
  /// hard-linked, and other files are copied. Only the writing thread may call this.
  public Applied checkpoint(Path target) {
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      Applied at = applied;
      checkpoint.createCheckpoint(target.toString());
      return at;
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    }
  }

  /// Reads every table file and verifies it.
  ///
  /// @throws MillraceException CORRUPT_CATALOG with the file's name
  public void verify() {
    lifetime.readLock().lock();
    try {
      requireOpen();
      db.verifyChecksum();
      verifyBlobs();
    } catch (RocksDBException e) {
      throw RocksErrors.of(folder, e);
    } finally {
      lifetime.readLock().unlock();
    }
  }

  /// Reads all blob files, which RocksDB's checksum verification skips.
  private void verifyBlobs() throws RocksDBException {
    ColumnFamilyHandle versions = families.getOrDefault(Table.VERSIONS, defaultFamily);
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        RocksIterator rows = db.newIterator(versions, options)) {
      for (rows.seekToFirst(); rows.isValid(); rows.next()) {
        byte[] _ = rows.value();
      }
      rows.status();
    }
  }

  /// Waits for readers, and then closes the database. Unflushed data is written to disk if
  /// possible.
  @Override
  public void close() {
    lifetime.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        closeNativeResources();
      }
    } finally {
      lifetime.writeLock().unlock();
    }
  }

  private final class Cursor implements CatalogView.RowCursor {
    private final @Nullable Slice bound;
    private final ReadOptions options;
    private final RocksIterator iterator;

    Cursor(Table table, ReadOptions shared, byte @Nullable [] end) {
      ColumnFamilyHandle family = families.get(table);
      // A missing table must read as empty, so use the default family with a bound below all keys.
      byte[] before = family == null ? BEFORE_ALL : end;
      bound = before == null ? null : new Slice(before);
      options = bound == null ? shared : new ReadOptions(shared).setIterateUpperBound(bound);
      iterator = db.newIterator(family == null ? defaultFamily : family, options);
    }

    @Override
    public void seek(byte[] key) {
      iterator.seek(key);
    }

    @Override
    public boolean valid() {
      if (iterator.isValid()) {
        return true;
      }
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw RocksErrors.of(folder, e);
      }
      return false;
    }

    @Override
    public void next() {
      iterator.next();
    }

    @Override
    public byte[] key() {
      return iterator.key();
    }

    @Override
    public byte[] value() {
      return iterator.value();
    }

    @Override
    public void close() {
      iterator.close();
      if (bound != null) {
        options.close();
        bound.close();
      }
    }
  }
}
