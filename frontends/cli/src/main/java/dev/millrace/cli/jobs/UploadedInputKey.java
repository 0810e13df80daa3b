package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Limits;
import dev.millrace.local.PathNames;
import dev.millrace.model.ObjectKey;
import java.nio.file.Path;

/// Builds the keys under which local job inputs are uploaded. A key has the form `ID/folder/file`:
/// the ID contains no slash and distinguishes this copy from others, and the rest is the local
/// path, for people to read. The key for standard input is the ID alone.
final class UploadedInputKey {
  /// Leaves space for the account ID that a gateway prepends to the key.
  private static final int MAX_BYTES = Limits.KEY_BYTES - 64;

  private UploadedInputKey() {}

  /// Returns the key for a copy of a local file.
  ///
  /// @param file an absolute path. If it is too long for a key, its leading folders are dropped
  static ObjectKey of(String id, Path file) {
    String path = PathNames.slashed(file);
    if (!path.startsWith("/")) {
      path = "/" + path; // It begins with a drive letter.
    }
    while ((id + path).getBytes(UTF_8).length > MAX_BYTES) {
      int slash = path.indexOf('/', 1);
      path = slash < 0 ? "" : path.substring(slash);
    }
    return new ObjectKey(id + path);
  }

  /// Returns the local path in a copy's key, or the ID if the key has no path.
  static String localPathOf(ObjectKey copy) {
    String key = copy.value();
    return key.substring(Math.max(0, key.indexOf('/')));
  }
}
