package dev.millrace.catalog.raft;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ProcessUser;
import dev.millrace.base.ReserveFile;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.model.catalog.Amendment;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.IfReplaceable;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.model.catalog.PublishStep;
import dev.millrace.model.catalog.RecordChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops commands before the disk is full: a log that once failed to write stays failed until it is
/// opened again. Thread-safe.
///
/// Other programs may fill the disk to its last byte. Therefore a [ReserveFile] holds the space
/// that opening the catalog and freeing something need. It is released when less than that is free.
/// It is taken again when there is plenty, and when the catalog is closed, from what is left.
final class FreeSpace {
  private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

  /// What a log and the tables need to start: a piece of a segment, some small files.
  private static final long START_BYTES = 6 * ByteUnits.MIB;

  /// What the reserve file keeps: the tables' files at a start, and some 100,000 deletes.
  private static final long RESERVE_FILE_BYTES = 32 * ByteUnits.MIB;

  /// The next piece of the log, which is taken in advance, and some small files.
  private static final long MAINTENANCE_BYTES = 5 * ByteUnits.MIB;

  /// The space that is left at the end to the volumes, for the files that make the next start
  /// quick.
  private static final long VOLUMES_BYTES = ByteUnits.MIB / 2;

  private static final long LARGEST_RESERVE_BYTES = 256 * ByteUnits.MIB;
  private static final int LARGEST_RESERVE_FRACTION = 8;
  private static final long SHORTAGE_UNFLUSHED_BYTES = 4 * ByteUnits.MIB;
  private static final long SMALL_RECORDS_BYTES = 64 * ByteUnits.KIB;

  private final Path folder;
  private final long reserveBytes;
  private final ReserveFile reserve;
  private final LongSupplier unflushedBytes;
  private volatile boolean released;
  private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
  private final AtomicLong untilMeasured = new AtomicLong();

  /// @param reserveBytes or [CatalogConfig#DEFAULT_FREE_RESERVE]
  /// @param unflushedBytes what the tables have in memory only, and will write
  FreeSpace(Path folder, long reserveBytes, LongSupplier unflushedBytes) {
    this.folder = folder;
    this.reserveBytes =
        reserveBytes == CatalogConfig.DEFAULT_FREE_RESERVE ? ofDisk(folder) : reserveBytes;
    this.reserve =
        new ReserveFile(
            folder.resolve("reserve"), Math.min(RESERVE_FILE_BYTES, this.reserveBytes / 4));
    this.unflushedBytes = unflushedBytes;
    measure();
  }

  private static long ofDisk(Path folder) {
    try {
      return reserveOf(Files.getFileStore(folder).getTotalSpace());
    } catch (IOException e) {
      throw Disk.failure(folder, e);
    }
  }

  /// The reserve of a disk of this size. Half of the head-room that volumes leave on a small disk:
  /// so file bytes are refused first, and a small disk can be used at all.
  static long reserveOf(long capacityBytes) {
    return Math.min(LARGEST_RESERVE_BYTES, capacityBytes / LARGEST_RESERVE_FRACTION);
  }

  /// Measures the free space; to be called now and then.
  void measure() {
    try {
      // Finding the FileStore parses /proc/mounts, but only it can tell an error from a full disk.
      long usable = folder.toFile().getUsableSpace();
      freeBytes.set(usable > 0 ? usable : Files.getFileStore(folder).getUsableSpace());
    } catch (IOException e) {
      throw Disk.failure(folder, e);
    }
    untilMeasured.set(Math.max(ByteUnits.MIB, reserveBytes / 8));
  }

  /// Gives the reserve file back when there is too little to open the catalog.
  void makeRoomToStart() {
    if (freeBytes.get() < reserve.wantedBytes()) {
      release(reserve.wantedBytes());
    }
  }

  private void release(long bytes) {
    released = true;
    try {
      reserve.release(bytes);
    } catch (IOException e) {
      throw Disk.failure(folder, e);
    }
    measure();
  }

  /// Takes the reserve again when there is plenty: ordinary commands go on afterwards.
  void restoreReserve() {
    take(freeBytes.get() - reserveBytes);
  }

  /// Takes the reserve again when the catalog is closed, from what is left. The volumes still write
  /// a little afterwards.
  void takeReserve() {
    measure();
    take(freeBytes.get() - VOLUMES_BYTES);
  }

  /// Whether anything of the reserve was given back since the start.
  boolean reserveReleased() {
    return released;
  }

  private void take(long mostBytes) {
    try {
      reserve.take(mostBytes);
    } catch (IOException e) {
      // Other programs were quicker, or the disk can't be written: the reserve stays smaller.
      LOG.debug("event=catalog-reserve-short reason=\"{}\"", e.toString());
    }
  }

  /// Free space that a command needs that frees something: for a piece of the log, and for what the
  /// tables write when their memory is full.
  private long neededToFree() {
    return Math.min(MAINTENANCE_BYTES, reserve.wantedBytes() / 8 * 3)
        + Math.min(unflushedBytes.getAsLong(), reserveBytes / 4);
  }

  /// Whether space runs short while the tables hold much in memory. Written now, it does not have
  /// to be when deletes need the space.
  boolean shortage() {
    return freeBytes.get() < reserveBytes && unflushedBytes.getAsLong() > SHORTAGE_UNFLUSHED_BYTES;
  }

  /// Whether ordinary commands are admitted.
  boolean hasRoom() {
    return freeBytes.get() >= reserveBytes;
  }

  /// Whether a log that failed can be opened again.
  boolean enoughToStart() {
    makeRoomToStart();
    return freeBytes.get() >= Math.max(START_BYTES, reserve.wantedBytes() / 4 * 3);
  }

  /// Whether a checkpoint can be taken: it writes what the tables still have in memory. Without the
  /// space RocksDB would fail under way, and take no more entries until it is opened again.
  ///
  /// @param bytes of entries executed since the last one
  boolean enoughForCheckpoint(long bytes) {
    return freeBytes.get() >= neededForCheckpoint(bytes);
  }

  private long neededForCheckpoint(long bytes) {
    return reserveBytes / 4 + Math.min(bytes, reserveBytes / 2);
  }

  /// @throws MillraceException DISK_FULL
  void admitCheckpoint(long bytes) {
    measure();
    if (!enoughForCheckpoint(bytes)) {
      throw full(neededForCheckpoint(bytes));
    }
  }

  /// Notes what went into the log, so that the free space is measured again in time.
  void wrote(long bytes) {
    if (untilMeasured.addAndGet(-bytes) < 0) {
      measure();
    }
  }

  /// @throws MillraceException DISK_FULL
  void admit(CatalogCommand<?> command) {
    if (freeBytes.get() >= reserveBytes) {
      return;
    }
    boolean freeing = freeing(command);
    long needed = freeing ? neededToFree() + keptFrom(command) : reserveBytes;
    if (freeBytes.get() < needed) {
      // The figure may be old: space that was freed is to be used at once.
      measure();
    }
    if (freeing && freeBytes.get() < needed) {
      // More than is missing: file systems count in blocks, and other programs write too.
      release(needed - freeBytes.get() + ByteUnits.MIB);
    }
    if (freeBytes.get() < needed && !(freeing && rootHas(needed))) {
      throw full(needed);
    }
  }

  /// Whether this process runs as root, and root has this much. A file system keeps some blocks for
  /// root (a twentieth of ext4). When programs of root have filled these too, what was released is
  /// free for root alone.
  private boolean rootHas(long bytes) {
    try {
      return ProcessUser.isRoot() && Files.getFileStore(folder).getUnallocatedSpace() >= bytes;
    } catch (IOException e) {
      throw Disk.failure(folder, e);
    }
  }

  private MillraceException full(long neededBytes) {
    return new MillraceException(
        ErrorCode.DISK_FULL,
        "catalog %s: the disk is full: %s free, and %s are reserved for the catalog: free space on this disk"
            .formatted(folder, ByteUnits.format(freeBytes.get()), ByteUnits.format(neededBytes)));
  }

  /// What a command that writes records leaves for deletes. Otherwise an audit log could use up the
  /// reserve, and no one could free space any more.
  private long keptFrom(CatalogCommand<?> command) {
    return command instanceof CatalogCommand.ChangeRecords(List<RecordChange> changes)
            && changes.stream().anyMatch(change -> change.value().isPresent())
        ? reserve.wantedBytes() / 4
        : 0;
  }

  /// Whether these changes go on when the disk is full, as a sign-in or a revocation must.
  private static boolean small(List<RecordChange> changes) {
    return RecordChange.valueBytes(changes) <= SMALL_RECORDS_BYTES;
  }

  private static boolean freeing(CatalogCommand<?> command) {
    return switch (command) {
      case CatalogCommand.DestroyVersion c -> true;
      case CatalogCommand.AddDeleteMarker c -> true;
      case CatalogCommand.DeleteBucket c -> true;
      case CatalogCommand.ForgetChunks c -> true;
      case CatalogCommand.CondemnChunks c -> true;
      case CatalogCommand.SealVolume c -> true;
      case CatalogCommand.ChangeVolume c -> true;
      case CatalogCommand.SetBucketPolicy c -> true;
      case CatalogCommand.SetRegistry c -> true; // or no node could start
      case CatalogCommand.EndJob c -> true;
      case CatalogCommand.SetLease c -> true;
      case CatalogCommand.Fenced<?> c -> freeing(c.command());
      case IfReplaceable<?> c -> freeing(c.command());
      case CatalogCommand.IfCurrent<?> c -> freeing(c.command());
      case CatalogCommand.ChangeRecords c -> small(c.changes());
      case CatalogCommand.WithRecords<?> c -> small(c.changes()) && freeing(c.command());
      case CatalogCommand.ForgetJob c -> true;
      case CatalogCommand.RedactJob c -> true;
      case CatalogCommand.RestoreJob c -> false;
      case CatalogCommand.IndexJobs c -> false;
      case CatalogCommand.CountUsage c -> false;
      case ObjectCommand.Put _, ObjectCommand.Move _ -> false;
      case ObjectCommand.Import<?> c -> false;
      case ObjectCommand.MakeBucket c -> false;
      case ObjectCommand.Amend c -> !(c.amendment() instanceof Amendment.Tags);
      case ObjectCommand.Delete _, ObjectCommand.Configure _ -> true;
      case CatalogCommand.RetryJob c -> false;
      case CatalogCommand.Touch _, CatalogCommand.RequireFormat _ -> true;
      case CatalogCommand.CreateBucket c -> false;
      case CatalogCommand.CommitVersion c -> false;
      case CatalogCommand.ImportVersion c -> false;
      case CatalogCommand.CopyVersion c -> false;
      case CatalogCommand.CreateVolume c -> false;
      case CatalogCommand.ReplaceChunks c -> false;
      case CatalogCommand.RewrapKeys c -> false;
      case CatalogCommand.AcceptJob c -> false;
      case CatalogCommand.RecordTasks c -> false;
      case CatalogCommand.PublishJob c -> false;
      case CatalogCommand.ReuseResult c -> false;
      case CatalogCommand.PublishFiles c -> false;
      case PublishStep c -> false;
      case CatalogCommand.ReplaceOutputs c -> c.files().isEmpty();
    };
  }
}
