package dev.millrace.program;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.ObjectKey;

/// Validates the names of a job's output files. A name must be a relative path without empty, `.`
/// or `..` components. This keeps each file's key under the job's output prefix, and keeps the file
/// inside the destination folder when the result is downloaded.
public final class FileNames {
  private FileNames() {}

  /// Validates the name of an output file and returns its key.
  ///
  /// @param prefix the job's output key, without a trailing `/`
  /// @throws MillraceException INVALID_KEY, naming the file
  public static ObjectKey key(ObjectKey prefix, String name) {
    if (name.isEmpty()) {
      throw refused(name, "it is empty");
    }
    for (String part : name.split("/", -1)) {
      if (part.isEmpty() || part.equals(".") || part.equals("..")) {
        throw refused(
            name, part.isEmpty() ? "a part of it is empty" : "a part of it is '" + part + "'");
      }
    }
    try {
      return new ObjectKey(prefix + "/" + name);
    } catch (MillraceException e) {
      throw new MillraceException(
          e.code(), "file '" + Text.printable(name) + "' of the result: " + e.getMessage(), e);
    }
  }

  private static MillraceException refused(String name, String why) {
    return new MillraceException(
        ErrorCode.INVALID_KEY,
        "file '%s' of the result: %s: give it a path below the output, such as a/b.txt"
            .formatted(Text.printable(name), why));
  }
}
