package dev.millrace.sandbox.runtime;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.sandbox.Bind;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.ImageFiles;
import dev.millrace.sandbox.files.PythonSite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Builds the options that make bubblewrap use a container image as a sandbox's root, with other
/// files and folders mounted into it. A *bind* is a file or folder of the host that is mounted into
/// the image.
///
/// There are two obstacles. A new mount point can't be created in a read-only folder, and
/// bubblewrap would follow any symbolic link in the path to a mount point. So each folder above
/// such a mount point is *rebuilt*: it is created empty in the sandbox's temporary root, and its
/// other entries are mounted into it one by one. For a mount point at `/opt/data/run1`, the folders
/// `/`, `/opt` and `/opt/data` are rebuilt, while `/usr` and `/opt/conda` are each mounted as a
/// whole.
///
/// A link in the path to a mount point is replaced by a folder. Suppose that the mount point is
/// `/bin/tool`, and that the image's `/bin` is a link to `usr/bin`. Then `/bin` becomes a folder
/// that contains one link for each entry: `/bin/ls` points to `/usr/bin/ls`, and so on. As a
/// result, the path to a mount point never passes through a link of the image.
///
/// A writable folder of the image becomes an overlay file system. If the machine has no overlays,
/// or the folder contains a mount point, the folder is rebuilt in a temporary file system instead.
/// The program can then add entries, but the existing ones stay read-only.
final class ImageMounts {
  /// bubblewrap accepts 9,000 arguments, and each entry takes three.
  private static final int MAX_ENTRIES = 2_000;

  private static final int REPLACEMENT_CHARACTER = 0xFFFD;

  /// What the image must have at a mount point so that the folders above it need no rebuilding.
  /// `NOTHING` means that the path must not exist. It is used to hide the image's
  /// `/etc/ld.so.preload`.
  private enum Need {
    FOLDER,
    FILE,
    NOTHING
  }

  private final ImageRoot image;

  /// Resolves paths within the image, and maps them to paths on the host.
  private final ImageFiles files;

  private final Map<Path, Need> mountPoints = new TreeMap<>();
  private final Set<Path> writableFolders = new TreeSet<>();
  private final boolean createsWorkingFolder;

  /// The number of entries in all the folders rebuilt so far, which `MAX_ENTRIES` limits.
  private int entries;

  ImageMounts(ImageRoot image, SandboxRequest request) {
    this.image = image;
    this.files = new ImageFiles(image.host());
    // Collect all mount points: the sandbox's own folders (`SCRATCH` is `/tmp`), the folders for
    // the request's read-only files, the binds, and the working folder if it must be created.
    List<String> folders = new ArrayList<>(List.of("/proc", "/dev", "/sys", ImageFiles.SCRATCH));
    request.folders().forEach(folder -> folders.add(folder.inside()));
    if (!request.files().isEmpty()) {
      folders.add(ReadOnlyFile.FOLDER);
    }
    if (image.usesDefaultLayout()) {
      folders.addAll(List.of("/out", PythonSite.SANDBOX_PATH));
    }
    folders.forEach(folder -> mountPoints.put(Path.of(folder), Need.FOLDER));
    mountPoints.put(ImageFiles.PRELOAD, Need.NOTHING);
    for (Bind bind : image.binds()) {
      mountPoints.put(bind.path(), bind.folder() ? Need.FOLDER : Need.FILE);
    }
    // Any other mount at or above a writable folder replaces it.
    image.writableFolders().stream()
        .filter(folder -> mountPoints.keySet().stream().noneMatch(folder::startsWith))
        .forEach(writableFolders::add);
    Path working = Path.of(image.workingFolder());
    this.createsWorkingFolder = isMissing(working);
    if (createsWorkingFolder) {
      mountPoints.put(working, Need.FOLDER);
    }
    writableFolders.forEach(folder -> mountPoints.put(folder, Need.FOLDER));
  }

  /// The image's writable folders, without those that another mount replaces.
  List<String> writableFolders() {
    return writableFolders.stream().map(Path::toString).toList();
  }

  /// Whether the sandbox must create the working folder.
  ///
  /// The folder already exists if it is a mount point, is above one, or is inside a bind. Otherwise
  /// it must be created in two cases: if it is inside `/tmp`, which starts empty, or if it is
  /// outside all mounts and the image lacks it.
  private boolean isMissing(Path folder) {
    if (mountPoints.keySet().stream().anyMatch(point -> point.startsWith(folder))
        || image.binds().stream().anyMatch(bind -> folder.startsWith(bind.path()))) {
      return false;
    }
    return folder.startsWith(ImageFiles.SCRATCH)
        || (mountPoints.keySet().stream().noneMatch(folder::startsWith)
            && files.resolveFolder(folder).isEmpty());
  }

  /// The options that mount the image's files. They come before all other mounts.
  ///
  /// @param hasOverlays whether bubblewrap can mount overlay file systems on this machine
  /// @throws MillraceException INVALID_ARGUMENT, IO_ERROR
  List<String> rootOptions(boolean hasOverlays) {
    List<String> options = new ArrayList<>();
    try {
      rebuild(ImageFiles.ROOT_PATH, options);
      for (Path folder : writableFolders) {
        requireExactName(folder.toString());
        if (hasOverlays
            && has(folder, Need.FOLDER)
            && mountPointsBelow(folder).findAny().isEmpty()) {
          options.addAll(List.of("--overlay-src", files.onHost(folder).toString()));
          options.addAll(List.of(BwrapOptions.OVERLAY, folder.toString()));
        } else {
          options.addAll(List.of("--tmpfs", folder.toString()));
          rebuild(folder, options);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "image in " + image.host() + ": " + e + ": check the disk", e);
    }
    return options;
  }

  /// The options for the binds, the environments and the working folder. They must come after the
  /// options that mount `/tmp`.
  List<String> bindOptions() {
    List<String> options = new ArrayList<>();
    for (Bind bind :
        Stream.concat(image.binds().stream(), image.environments().stream()).toList()) {
      options.addAll(
          List.of(bind.writable() ? "--bind" : "--ro-bind", bind.host().toString(), bind.inside()));
    }
    if (createsWorkingFolder) {
      options.addAll(List.of("--dir", image.workingFolder()));
    }
    return options;
  }

  /// Adds the options that fill the rebuilt `folder` with the image's entries, and rebuilds its
  /// subfolders where necessary.
  private void rebuild(Path folder, List<String> options) throws IOException {
    // Find the direct children that are, or contain, a mount point. For the folder `/opt` and the
    // mount point `/opt/data/run1`, that is `/opt/data`. All other entries are mounted as they are.
    Set<Path> leadingToMountPoints = new TreeSet<>();
    mountPointsBelow(folder)
        .forEach(point ->
            leadingToMountPoints.add(folder.resolve(point.getName(folder.getNameCount()))));
    // Where `folder` leads in the image after following links, or empty if the image lacks it.
    Optional<Path> real = files.resolveFolder(folder);
    if (real.isPresent()) {
      for (Path name : names(real.get())) {
        // A read-only cache is worse than none, because programs couldn't add to it.
        boolean cache = writableFolders.contains(folder) && name.toString().equals(".cache");
        if (!cache && !leadingToMountPoints.contains(folder.resolve(name))) {
          options.addAll(mountOptions(real.get().resolve(name), folder.resolve(name)));
        }
      }
    }
    // Now handle those children. One that is itself a mount point needs no options here. Any other
    // is mounted as a whole if the image already has all the mount points below it, and is rebuilt
    // otherwise.
    for (Path next : leadingToMountPoints) {
      if (mountPoints.containsKey(next)) {
        continue;
      }
      if (has(next, Need.FOLDER) && mountPointsBelow(next).allMatch(this::imageHasMountPoint)) {
        options.addAll(mountOptions(next, next));
      } else {
        options.addAll(List.of("--dir", next.toString()));
        rebuild(next, options);
      }
    }
  }

  private Stream<Path> mountPointsBelow(Path folder) {
    return mountPoints.keySet().stream()
        .filter(point -> point.startsWith(folder) && !point.equals(folder));
  }

  private boolean imageHasMountPoint(Path point) {
    return has(point, mountPoints.getOrDefault(point, Need.FOLDER));
  }

  /// Whether the image meets `need` at a path, and none of the path's parent folders is a link.
  private boolean has(Path path, Need need) {
    Path parent = path.resolve("..").normalize();
    if (!files.resolveFolder(parent).equals(Optional.of(parent))) {
      return false;
    }
    return switch (need) {
      case FOLDER -> Files.isDirectory(files.onHost(path), NOFOLLOW_LINKS);
      case FILE -> Files.isRegularFile(files.onHost(path), NOFOLLOW_LINKS);
      case NOTHING -> Files.notExists(files.onHost(path), NOFOLLOW_LINKS);
    };
  }

  /// Lists a folder of the image, and counts its entries toward [#MAX_ENTRIES].
  private List<Path> names(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(files.onHost(folder))) {
      List<Path> names = all.limit(MAX_ENTRIES + 1).map(Path::getFileName).sorted().toList();
      entries += names.size();
      if (entries > MAX_ENTRIES) {
        throw MillraceException.invalid(
            "folder '%s' of the image: mounting something below it needs more than %d mounts: use another mount point, or an image with fewer files there"
                .formatted(Text.printable(folder.toString()), MAX_ENTRIES));
      }
      return names;
    }
  }

  /// Rejects a name that wouldn't survive being passed to bubblewrap as UTF-8. An altered name
  /// could refer to a link in the image, which bubblewrap would follow to the host's files.
  private static void requireExactName(String name) {
    // `sun.jnu.encoding` is the encoding in which Java reads file names. With UTF-8, invalid bytes
    // show up as the replacement character. With any other encoding, only ASCII is safe.
    boolean exact =
        "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
            ? name.indexOf(REPLACEMENT_CHARACTER) < 0
            : StandardCharsets.US_ASCII.newEncoder().canEncode(name);
    if (!exact) {
      throw MillraceException.invalid(
          "file '%s' of the image: its name is not valid UTF-8, or the worker's locale isn't: rename the file in the image"
              .formatted(Text.printable(name)));
    }
  }

  /// Returns the options that make an entry of the image appear at `inside` in the sandbox. The two
  /// paths differ if the entry's folder was reached through a link. In that case, `inside` becomes
  /// a link to the entry.
  ///
  /// @param entry a path in the image, none of whose parent folders is a link
  private List<String> mountOptions(Path entry, Path inside) throws IOException {
    requireExactName(entry.toString());
    Path host = files.onHost(entry);
    if (!entry.equals(inside)) {
      return List.of("--symlink", entry.toString(), inside.toString());
    }
    return Files.isSymbolicLink(host)
        ? List.of("--symlink", Files.readSymbolicLink(host).toString(), inside.toString())
        : List.of("--ro-bind", host.toString(), inside.toString());
  }
}
