package dev.millrace.model.quota;

/// The storage that a bucket or account uses, or a change to that amount. Bytes are logical file
/// sizes, regardless of how much disk space their copies take. Delete markers don't count.
///
/// @param bytes the size of all versions and unfinished uploads
/// @param files the number of versions
/// @param currentBytes the part of `bytes` that is in the current versions of files
/// @param currentFiles the number of those current versions
/// @param uploadBytes the part of `bytes` that is in unfinished uploads
public record StorageUse(
    long bytes, long files, long currentBytes, long currentFiles, long uploadBytes) {
  public static final StorageUse NONE = new StorageUse(0, 0, 0, 0, 0);

  public static StorageUse ofVersions(long bytes, long files) {
    return new StorageUse(bytes, files, 0, 0, 0);
  }

  /// The additional usage that is counted while a version is the current one.
  public static StorageUse ofCurrent(long bytes) {
    return new StorageUse(0, 0, bytes, 1, 0);
  }

  public static StorageUse ofUpload(long bytes) {
    return new StorageUse(bytes, 0, 0, 0, bytes);
  }

  public StorageUse plus(StorageUse other) {
    return new StorageUse(
        bytes + other.bytes,
        files + other.files,
        currentBytes + other.currentBytes,
        currentFiles + other.currentFiles,
        uploadBytes + other.uploadBytes);
  }

  public boolean fitsInto(StorageUse room) {
    return bytes <= room.bytes && files <= room.files;
  }

  public StorageUse negated() {
    return new StorageUse(-bytes, -files, -currentBytes, -currentFiles, -uploadBytes);
  }
}
