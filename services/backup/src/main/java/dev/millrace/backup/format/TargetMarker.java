package dev.millrace.backup.format;

import java.util.List;
import java.util.Optional;

/// The small file that identifies a location as a backup target, and names the store that owns it.
/// Only the owner may write backups there.
///
/// @param owner the owner's id, which changes when a store takes over the target
/// @param disk the disk's name, which tells apart disks that are rotated at one path; empty if the
///   first disk was given no name
/// @param earlierKeys the replaced recovery keys with which some files may still be encrypted
public record TargetMarker(String owner, Optional<String> disk, List<String> earlierKeys) {

  /// The name of a disk that was given none.
  public static final String FIRST_DISK = "first";

  public String diskName() {
    return disk.orElse(FIRST_DISK);
  }

  /// Omits the keys, which are secret.
  @Override
  public String toString() {
    return "Marker[" + diskName() + "]";
  }
}
