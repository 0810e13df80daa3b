package dev.millrace.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/// Splits, joins and hashes the paths of a [FileTree].
final class TreePaths {
  private TreePaths() {}

  static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  static String join(String folder, String name) {
    return folder.isEmpty() ? name : folder + "/" + name;
  }

  /// A hash of 63 bits that is the same in every process.
  static long hash(String name) {
    UUID digest = UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
    return (digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()) >>> 1;
  }
}
