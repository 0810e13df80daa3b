package dev.millrace.worker.view;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.os.Folders;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/// Copies a [View] (a read-only folder of stored files) to the local disk, for machines where FUSE
/// is not available.
final class ViewCopy {
  /// How much is copied between checks for cancellation.
  private static final long STEP_BYTES = 8 << 20;

  private ViewCopy() {}

  /// Copies a view into `folder`, which is removed if the copy fails.
  ///
  /// @throws MillraceException IO_ERROR, CANCELLED, and any error from reading the store
  static void copyTo(View view, Path folder, TaskContext context) {
    boolean complete = false;
    try {
      for (String path : view.paths()) {
        Path copy = folder.resolve(path);
        Files.createDirectories(copy.resolveSibling(""));
        copy(view.file(path), copy, context);
      }
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path entry : all.toList()) {
          String mode = Files.isDirectory(entry) ? "rwxr-xr-x" : "r--r--r--";
          Files.setPosixFilePermissions(entry, PosixFilePermissions.fromString(mode));
          Files.setLastModifiedTime(entry, FileTime.from(View.MODIFIED));
        }
      }
      complete = true;
    } catch (IOException e) {
      throw failed(folder, e);
    } catch (MillraceException e) {
      throw e.code() == ErrorCode.IO_ERROR && e.getCause() instanceof IOException why
          ? failed(folder, why)
          : e;
    } finally {
      if (!complete) {
        Folders.remove(folder);
      }
    }
  }

  private static void copy(StoredFile file, Path copy, TaskContext context) throws IOException {
    try (OutputStream out = Files.newOutputStream(copy)) {
      for (long at = 0; at < file.sizeBytes(); at += STEP_BYTES) {
        context.check();
        file.transferTo(at, Math.min(STEP_BYTES, file.sizeBytes() - at), out);
      }
    }
  }

  private static MillraceException failed(Path folder, IOException e) {
    return new MillraceException(
        ErrorCode.IO_ERROR,
        "copy of stored files in %s: %s: free up space there, or let the worker use FUSE (see 'millrace doctor')"
            .formatted(folder, e.getMessage()),
        e);
  }
}
