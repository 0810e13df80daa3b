package dev.millrace.local;

import dev.millrace.base.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Identifies the drive that holds a folder, in a way that survives a reboot. On Unix this is the
/// path of the mount point, because device numbers change from one mount to the next. On Windows it
/// is the volume's serial number. An instance caches its results, so use it only briefly. Not
/// thread-safe.
public final class Drives {
  private final Map<Path, String> cache = new HashMap<>();

  /// The drive of a folder or, if the folder doesn't exist, of the nearest one above it. Returns an
  /// empty string if the system can't tell.
  public String driveOf(Path folder) {
    String drive = cache.get(folder);
    if (drive == null) {
      Path parent = folder.toAbsolutePath().getParent();
      drive = parent == null || Files.isDirectory(folder) ? read(folder).intern() : driveOf(parent);
      cache.put(folder, drive);
    }
    return drive;
  }

  private static String read(Path folder) {
    try {
      Path top = folder.toRealPath();
      if (Platform.of(folder).isWindows()) {
        return "volume " + Files.getFileStore(top).getAttribute("volume:vsn");
      }
      // The mount point is the topmost folder that is on the same device.
      Object device = Files.getAttribute(top, "unix:dev");
      Path parent = top.getParent();
      while (parent != null && device.equals(Files.getAttribute(parent, "unix:dev"))) {
        top = parent;
        parent = top.getParent();
      }
      return PathNames.shown(top);
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException _) {
      return "";
    }
  }
}
