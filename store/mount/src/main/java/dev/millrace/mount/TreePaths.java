package dev.millrace.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/// Splits, joins and hashes the paths of a [FileTree].
final class TreePaths {
  /// The longest name in a folder, in bytes.
  static final int NAME_BYTES = 255;

  /// No program can use this name, because it contains a zero byte.
  private static final String HIDDEN = "\0removed-";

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

  /// Whether a path is `top` or lies below it. `top` must not be the root.
  static boolean isWithin(String path, String top) {
    return path.startsWith(top)
        && (path.length() == top.length() || path.charAt(top.length()) == '/');
  }

  /// Returns the path that stands for a removed file while it is still open.
  static String hidden(int inode) {
    return HIDDEN + inode;
  }

  static boolean isHidden(String path) {
    return path.startsWith(HIDDEN);
  }

  /// A hash of 63 bits that is the same in every process.
  static long hash(String name) {
    UUID digest = UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
    return (digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()) >>> 1;
  }
}
