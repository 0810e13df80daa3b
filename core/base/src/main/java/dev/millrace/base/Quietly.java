package dev.millrace.base;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Cleans up what is no longer needed, where a failure would only hide the caller's own outcome.
public final class Quietly {
  private Quietly() {}

  /// Closes a resource whose unwritten data doesn't matter.
  public static void close(@Nullable Closeable resource) {
    try {
      if (resource != null) {
        resource.close();
      }
    } catch (IOException _) {
      // Nothing uses it any more.
    }
  }

  /// Deletes a file or an empty folder, if that is possible.
  public static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException _) {
      // It is left behind.
    }
  }
}
