package dev.millrace.sync;

import dev.millrace.base.MillraceException;
import dev.millrace.local.Drive;
import dev.millrace.local.Drives;
import dev.millrace.local.LocalFile;
import dev.millrace.local.PathNames;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.Listed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps one run of `sync --delete` from deleting the stored files of a drive that is absent. An
/// unmounted drive looks like a folder that was emptied, and a different drive at the same mount
/// point like a folder whose files were all replaced. Not thread-safe.
///
/// Four [StateFiles] are involved. `drives` lists the mount points that any `sync` has uploaded
/// from. `…-drives.txt` has the id of each drive within one source folder. `…-swapped.txt` lists
/// the stored files that were missing when a swap was detected, until each is seen again.
/// `…-doubted.txt` does the same for a drive that has the known id but none of the known files. It
/// may have been emptied, or be another card with the same serial number, so the user is asked.
public final class KnownDrives {
  private final Path source;
  private final Consumer<String> notices;
  private final Drives drives = new Drives();
  private final Path mountPointsFile;
  private final Path idsFile;
  private final Path swappedFile;
  private final Path doubtedFile;
  private final Set<String> mountPoints;
  private final Set<String> swapped;
  private final Set<String> doubted;

  /// The drive ids by the drive's topmost folder in the source, which is empty or ends with `/`.
  private final Map<String, String> ids = new TreeMap<>();

  private final Set<String> seenFolders = new HashSet<>();
  private final Set<String> seenMountPoints = new HashSet<>();
  private final Set<String> unmounted = new TreeSet<>();
  private final Set<String> forgotten = new HashSet<>();
  private final Set<String> spared = new TreeSet<>();
  private boolean warned;

  public KnownDrives(Path home, Path source, Destination target, Consumer<String> notices) {
    this.source = source;
    this.notices = notices;
    this.idsFile = StateFiles.of(home, source, target, "-drives.txt");
    this.swappedFile = StateFiles.of(home, source, target, "-swapped.txt");
    this.doubtedFile = StateFiles.of(home, source, target, "-doubted.txt");
    this.doubted = new TreeSet<>(StateFiles.readList(doubtedFile));
    this.mountPointsFile = idsFile.resolveSibling("drives");
    this.mountPoints = new TreeSet<>(StateFiles.readList(mountPointsFile));
    this.swapped = new TreeSet<>(StateFiles.readList(swappedFile));
    for (String line : StateFiles.readList(idsFile)) {
      int tab = line.indexOf('\t');
      if (tab >= 0) {
        ids.put(line.substring(tab + 1), line.substring(0, tab));
      }
    }
    if (!Files.exists(idsFile)) {
      addDrivesWithoutIds();
    }
  }

  /// Adds the known mount points that concern the source. Release 0.7.0 recorded no ids.
  private void addDrivesWithoutIds() {
    String root = PathNames.shown(realPath(source.toAbsolutePath()));
    for (String mountPoint : mountPoints) {
      if (mountPoint.equals(drives.driveOf(source).place())) {
        ids.put("", "");
      } else if (mountPoint.startsWith(root + "/")) {
        ids.put(mountPoint.substring(root.length() + 1) + "/", "");
      }
    }
  }

  /// Finds the folders that are on another drive than last time. Call it before uploading.
  ///
  /// @param comparison starts a comparison of the source with the store
  public void detectSwaps(Supplier<FolderDiff> comparison) {
    for (Map.Entry<String, String> known : ids.entrySet()) {
      String id = driveOf(known.getKey()).id();
      boolean identified = !id.isEmpty() && !known.getValue().isEmpty();
      boolean sameId = identified && id.equals(known.getValue());
      (sameId ? doubted : swapped)
          .addAll(filesOfOtherDrive(known.getKey(), identified && !sameId, comparison.get()));
      known.setValue(id);
    }
  }

  /// Returns the stored files below `folder` that are missing locally, if its drive was swapped.
  /// Unless that is `certain`, it is inferred: either none of the stored files is there, or a file
  /// of an earlier drive is back.
  private List<String> filesOfOtherDrive(String folder, boolean certain, FolderDiff comparison) {
    List<String> absent = new ArrayList<>();
    boolean familiar = false;
    boolean returned = false;
    while (comparison.hasNext()
        && (certain || !familiar || !swapped.isEmpty() || !doubted.isEmpty())) {
      if (comparison.next() instanceof FolderDiff.Step.Pair pair
          && pair.path().startsWith(folder)
          && pair.stored().isPresent()) {
        if (pair.local().isEmpty()) {
          absent.add(pair.path());
        } else if (looksUnchanged(pair.local().get(), pair.stored().get())) {
          // A copy of the file on another drive usually has a later change time.
          long changeMillis = TimeUnit.NANOSECONDS.toMillis(pair.local().get().readChangeNanos());
          familiar |= changeMillis <= pair.stored().get().storedMillis();
          returned |= swapped.contains(pair.path()) || doubted.contains(pair.path());
        }
      }
    }
    return certain || returned || !familiar ? absent : List.of();
  }

  private static boolean looksUnchanged(LocalFile file, Listed stored) {
    return LocalFileComparison.sameSizeAndKind(file, stored)
        && stored.file().modified().stream()
            .allMatch(
                time -> LocalFileComparison.sameTimeInAnyZone(time, file.modified().toInstant()));
  }

  /// Remembers the drive of a local file.
  public void recordFile(String path) {
    swapped.remove(path);
    doubted.remove(path);
    String folder = SpecialFileNames.folder(path);
    if (!seenFolders.add(folder)) {
      return;
    }
    Drive drive = driveOf(folder);
    if (drive.place().isEmpty() || drive.place().equals("/")) {
      return;
    }
    // On Windows, a disconnected drive leaves no empty folder, and its place isn't a path.
    if (drive.place().startsWith("/")) {
      seenMountPoints.add(drive.place());
    }
    while (!folder.isEmpty() && driveOf(KeyPaths.parent(folder)).equals(drive)) {
      folder = KeyPaths.parent(folder);
    }
    ids.put(folder, drive.id());
  }

  /// Like [#isOnAbsentDrive], without reporting the file.
  public boolean protects(String path) {
    return swapped.contains(path) || unmountedAbove(SpecialFileNames.folder(path)).isPresent();
  }

  /// Whether a stored file that is missing locally may only be on a drive that isn't there. If so,
  /// [#problems] reports it.
  public boolean isOnAbsentDrive(String path) {
    Optional<String> mountPoint = unmountedAbove(SpecialFileNames.folder(path));
    mountPoint.ifPresent(unmounted::add);
    if (mountPoint.isEmpty() && swapped.contains(path)) {
      spared.add(path);
    }
    return mountPoint.isPresent() || swapped.contains(path);
  }

  /// Whether a stored file that is missing locally may be on another drive with the same id.
  public boolean isInDoubt(String path) {
    return doubted.contains(path);
  }

  /// Accepts that a file in doubt was deleted on purpose.
  public void confirmMissing(String path) {
    doubted.remove(path);
  }

  /// The recorded mount point at or above `folder`, if no drive is mounted there now.
  private Optional<String> unmountedAbove(String folder) {
    String current = mountPoints.isEmpty() ? "" : driveOf(folder).place();
    if (current.isEmpty()) {
      return Optional.empty();
    }
    String path = PathNames.shown(realPath(PathNames.parse(source, folder).toAbsolutePath()));
    // For example, `/mnt/usb` is recorded and the folder is `/mnt/usb/run1`. If the folder is
    // currently on the drive mounted at `/`, then `/mnt/usb` is missing.
    return mountPoints.stream()
        .filter(mountPoint -> isWithin(path, mountPoint) && !isWithin(current, mountPoint))
        .findFirst();
  }

  /// Accepts that the absent drives are gone for good, once their stored files have been deleted.
  public void forgetAbsentDrives() {
    forgotten.addAll(unmounted);
    unmounted.clear();
    swapped.removeAll(spared);
    spared.clear();
  }

  /// Explains why stored files were not deleted.
  public List<String> problems() {
    String remedy =
        ", so its stored files were not deleted: reconnect the drive, or add --allow-missing-drive to delete them";
    List<String> problems = new ArrayList<>();
    unmounted.forEach(path -> problems.add(path + ": no drive is mounted here any more" + remedy));
    spared.stream()
        .findFirst()
        .map(path ->
            "%s: the drive that held %s seems to have been swapped for another%s"
                .formatted(PathNames.shown(source), path, remedy))
        .ifPresent(problems::add);
    return problems;
  }

  /// Saves what has changed. A failure is only a warning, because the home may be read-only.
  public void save() {
    try {
      // Another `sync` may have added mount points meanwhile.
      Set<String> all = new TreeSet<>(StateFiles.readList(mountPointsFile));
      all.addAll(seenMountPoints);
      all.removeAll(forgotten);
      update(swappedFile, swapped);
      update(doubtedFile, doubted);
      update(mountPointsFile, all);
      update(
          idsFile, ids.entrySet().stream().map(it -> it.getValue() + "\t" + it.getKey()).toList());
    } catch (IOException | MillraceException _) {
      if (!warned) {
        notices.accept(
            PathNames.shown(mountPointsFile)
                + ": the list of drives can't be updated, so --delete may not notice a disconnected drive: make the home writable");
      }
      warned = true;
    }
  }

  private static void update(Path file, Collection<String> items) throws IOException {
    if (!StateFiles.readList(file).equals(List.copyOf(items))) {
      StateFiles.writeList(file, items);
    }
  }

  private Drive driveOf(String folder) {
    return drives.driveOf(PathNames.parse(source, folder));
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
}
