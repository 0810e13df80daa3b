package dev.millrace.model;

import dev.millrace.base.Id128;

/// A disk of a storage node, with its current figures.
///
/// @param path its folder on that node
/// @param headRoomBytes kept free of ordinary writes
public record DiskInfo(
    DiskId id,
    String path,
    long capacityBytes,
    long freeBytes,
    long headRoomBytes,
    boolean writable) {
  /// The id of a disk that has been absent since the node started.
  public static final DiskId UNREAD = new DiskId(new Id128(0, 0));

  /// A disk that its node knows and did not find.
  public static DiskInfo absentAt(String path) {
    return new DiskInfo(UNREAD, path, 0, 0, 0, false);
  }

  /// Whether the disk is not there, for example because it is not mounted.
  public boolean absent() {
    return capacityBytes == 0 && !writable;
  }
}
