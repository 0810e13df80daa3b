package dev.millrace.backup.targets;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.net.Catalog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/// A place that keeps files by name. Thread-safe; calls block.
///
/// Failures, all `MillraceException`: NO_SUCH_FILE when the place is not there, DISK_FULL,
/// ACCESS_DENIED, UNAVAILABLE, IO_ERROR.
public interface BackupTarget {

  /// The file that marks a target. An empty mount point lacks it.
  String MARKER = "millrace-backup";

  /// An earlier state of a target, and the time until which it stays locked.
  record Earlier(BackupTarget target, long untilMillis) {}

  /// What precedes the name of a file in that of its second copy.
  String COPIES = "copies/";

  /// The target at an address. Nothing is read or written yet.
  ///
  /// @param variables those of the AWS tools, for an S3 server
  static BackupTarget at(String address, Map<String, String> variables) {
    if (address.contains("://")) {
      return new S3Target(address, variables, Clock.system(), time -> Waits.pause("backup", time));
    }
    if (!address.startsWith("/") || address.contains("\0")) {
      throw MillraceException.invalid(
          "backup target '%s': not a full path or a URL: use /FOLDER or http[s]://HOST/BUCKET"
              .formatted(Text.printable(address)));
    }
    return new FolderTarget(Path.of(address).normalize());
  }

  /// The address, in the form under which a store remembers it.
  String address();

  /// Creates the folder or the bucket, unless it exists.
  void create();

  /// Gives the name and the size of each file at any depth under a folder, in any order.
  void list(String folder, ObjLongConsumer<String> files);

  /// Reads a part of a file into the beginning of `into`.
  ///
  /// @return the number of bytes, which is less than `length` only when the file ends earlier; -1
  ///   when there is no such file
  /// @throws MillraceException IO_ERROR when these bytes can't be read. Others may still be
  int read(String file, long offset, byte[] into, int length);

  /// Creates or replaces a file. It appears as a whole, and is durable on return.
  void write(String file, byte[] bytes, int length);

  /// Deletes a file, if it exists.
  void delete(String file);

  /// Deletes what interrupted writes have left.
  default void discardPartial() {}

  /// Sets what runs now and then while a call waits for a busy server. It may throw to end the
  /// call.
  default void whileWaiting(Runnable check) {}

  /// Creates a bucket, and refuses one that is in the store itself. Returns warnings.
  default List<String> inspect(Catalog store) {
    return List.of();
  }

  /// Extends the object locks of all files by the bucket's default retention, counted from now.
  /// Returns a warning when there may be object lock, but nothing could be extended.
  default Optional<String> renewLocks() {
    return Optional.empty();
  }

  /// The target at the time of the oldest version of a file that was replaced and is still locked.
  default Optional<Earlier> whileLocked(String file) {
    return Optional.empty();
  }

  /// A failure whose message names this target.
  default MillraceException failure(ErrorCode code, String whyAndRemedy) {
    return new MillraceException(
        code, "backup target " + Text.printable(address()) + ": " + whyAndRemedy);
  }

  /// The failure for a place without the marker.
  default MillraceException absent() {
    return failure(
        ErrorCode.NO_SUCH_FILE,
        "no backup was found: check the address, and that its disk is plugged in and mounted");
  }

  /// The failure for a place without room.
  default MillraceException full() {
    return failure(
        ErrorCode.DISK_FULL,
        "it is full, but its earlier snapshots are intact: free space there, or see what 'millrace backup prune --dry-run' would remove");
  }
}
