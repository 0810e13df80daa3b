package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Limits;
import dev.millrace.cli.local.PathNames;
import dev.millrace.model.ObjectKey;
import java.nio.file.Path;

/// The keys of copies of local inputs: `ID/folder/file`, where the id, without a slash,
/// distinguishes the copy from others, and the rest is the path of the file, for people. What came
/// by standard input has the id alone.
final class CopyKey {
  /// A gateway puts the id of a user's account before the key.
  private static final int MAX_BYTES = Limits.KEY_BYTES - 64;

  private CopyKey() {}

  /// @param file absolute; of a path that is too long for a key the last names are kept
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

  /// What was copied; the id where it had no path.
  static String name(ObjectKey copy) {
    String key = copy.value();
    return key.substring(Math.max(0, key.indexOf('/')));
  }
}
