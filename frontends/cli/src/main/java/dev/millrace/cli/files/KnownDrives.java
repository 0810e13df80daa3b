package dev.millrace.cli.files;

import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Session;
import dev.millrace.local.Drives;
import dev.millrace.local.PathNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The mount points that `sync` has uploaded files from, kept in Millrace's data directory (home)
/// with one path per line. They let `sync --delete` tell a disconnected drive from a folder that
/// was emptied on purpose. Windows needs no such list, because a disconnected drive leaves no empty
/// folder there. Not thread-safe.
final class KnownDrives {
  private final Session session;
  private final Path file;
  private final Drives drives = new Drives();
  private final Set<String> seen = new TreeSet<>();
  private @Nullable Set<String> recorded;

  KnownDrives(Session session) {
    this.session = session;
    this.file = session.home().resolve("watch").resolve("drives");
  }

  /// Remembers the drive of a folder in which a file was found.
  void recordDrive(Path folder) {
    String drive = drives.driveOf(folder);
    if (drive.startsWith("/") && !drive.equals("/")) {
      seen.add(drive);
    }
  }

  /// The recorded mount point at or above `folder`, if no drive is mounted there now.
  Optional<String> missingDrive(Path folder) {
    if (recorded == null) {
      recorded = read();
    }
    String currentDrive = recorded.isEmpty() ? "" : drives.driveOf(folder);
    if (currentDrive.isEmpty()) {
      return Optional.empty();
    }
    String path = PathNames.shown(realPath(folder.toAbsolutePath()));
    // For example, `/mnt/usb` is recorded and the folder is `/mnt/usb/run1`. If the folder is
    // currently on the drive mounted at `/`, then `/mnt/usb` is missing.
    return recorded.stream()
        .filter(mountPoint -> isWithin(path, mountPoint) && !isWithin(currentDrive, mountPoint))
        .findFirst();
  }

  private static boolean isWithin(String path, String folder) {
    return (path + "/").startsWith(folder + "/");
  }

  /// Resolves the symbolic links in the part of the path that exists.
  private static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException _) {
      Path parent = path.getParent();
      return parent == null ? path : realPath(parent).resolve(parent.relativize(path));
    }
  }

  /// Records the drives that were seen, and removes the `forgotten` ones. A failure is only a
  /// warning, because the home may be read-only.
  void save(Set<String> forgotten) {
    if (seen.isEmpty() && forgotten.isEmpty()) {
      return;
    }
    try {
      Set<String> all = read();
      boolean added = all.addAll(seen);
      if (all.removeAll(forgotten) || added) {
        UploadHistory.write(
            file,
            all.stream()
                .map(path -> UploadHistory.escape(path) + "\n")
                .collect(Collectors.joining()));
      }
    } catch (IOException | MillraceException _) {
      session.printNotice(
          PathNames.shown(file)
              + ": the list of drives can't be updated, so --delete may not notice a disconnected drive: make the home writable");
    }
  }

  private Set<String> read() {
    return UploadHistory.read(file)
        .lines()
        .map(UploadHistory::unescapeLeniently)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
