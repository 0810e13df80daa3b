package dev.millrace.sandbox.runtime;

import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.files.ExposedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a program's scratch space is in memory or on disk, and manages the mount point
/// for on-disk scratch.
final class ScratchLocation {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchLocation.class);
  private static final String SUFFIX = "-scratch";

  private final ExposedFiles exposedFiles;
  private final DiskScratch disk;
  private final Path parent;
  private final Path mountPoint;

  ScratchLocation(ExposedFiles exposedFiles, DiskScratch disk) {
    this.exposedFiles = exposedFiles;
    this.disk = disk;
    this.parent = Path.of(exposedFiles.folder() + SUFFIX);
    this.mountPoint = parent.resolve("mount");
  }

  /// Opens an on-disk scratch folder if the scratch limit exceeds the memory limit. Returns empty
  /// if the scratch space stays in memory.
  Optional<DiskScratch.Folder> open(SandboxLimits limits) throws IOException {
    if (limits.scratchBytes() <= limits.memoryBytes()) {
      return Optional.empty();
    }
    return disk.open(mountPoint(), limits.scratchBytes());
  }

  /// Returns the mount point, after creating the folder above it.
  Path mountPoint() throws IOException {
    var _ = exposedFiles.ensureSiblingFolder(SUFFIX);
    return mountPoint;
  }

  /// Calls [DiskScratch#clear], and removes the mount point. A failure is logged.
  void clear() {
    try {
      disk.clear(mountPoint);
      Files.deleteIfExists(mountPoint);
      Files.deleteIfExists(parent);
    } catch (IOException | MillraceException e) {
      LOG.warn("event=sandbox-file-stays folder={} reason=\"{}\"", parent, e.getMessage());
    }
  }
}
