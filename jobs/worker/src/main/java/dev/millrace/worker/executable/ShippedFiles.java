package dev.millrace.worker.executable;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program.Shipped;
import dev.millrace.model.StoredVersion;
import dev.millrace.worker.data.TaskData;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/// Copies files that were shipped with programs from the store into a folder of this machine, so a
/// sandbox can show them. Their names are their versions, so a copy is never outdated. Thread-safe.
public final class ShippedFiles {

  private final Path folder;

  /// @param folder of this machine; made when it is needed, and kept
  public ShippedFiles(Path folder) {

    this.folder = folder;
  }

  Path folder() {
    return folder;
  }

  /// Where a file is that [#fetch] has returned.
  Path at(ObjectRef fetched) {
    return folder.resolve(fetched.version().orElseThrow().toString());
  }

  /// Where a file or a folder is that [#fetch(Shipped, TaskData)] has returned.
  Path at(Shipped fetched) {
    Path file = at(fetched.content());
    return fetched.folder() ? file.resolveSibling(file.getFileName() + ".folder") : file;
  }

  /// Copies a file, or unpacks a folder, unless it is here.
  Shipped fetch(Shipped shipped, TaskData data) {
    Shipped exact = new Shipped(shipped.name(), fetch(shipped.content(), data));
    if (exact.folder() && !Files.exists(at(exact))) {
      ShippedFolder.unpack(shipped.name(), at(exact.content()), at(exact));
    }
    return exact;
  }

  /// Copies a file unless it is here, and returns its exact version.
  ///
  /// @throws MillraceException NO_SUCH_KEY when it is not stored any more; IO_ERROR, DISK_FULL
  ObjectRef fetch(ObjectRef content, TaskData data) {
    if (content.version().isPresent() && Files.exists(at(content))) {
      return content;
    }
    StoredVersion version = data.shipped(content);
    ObjectRef exact = ObjectRef.of(version);
    Path file = at(exact);
    if (Files.exists(file)) {
      return exact;
    }
    try {
      Files.createDirectories(folder);
      Path part = Files.createTempFile(folder, "part", "");
      try {
        try (OutputStream out = Files.newOutputStream(part)) {
          data.open(version.stored()).transferTo(0, version.sizeBytes(), out);
        }
        Files.setPosixFilePermissions(part, PosixFilePermissions.fromString("r-xr-xr-x"));
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR,
          "shipped file '" + file + "': " + e.getMessage() + ": free space or repair its folder",
          e);
    }
    return exact;
  }
}
