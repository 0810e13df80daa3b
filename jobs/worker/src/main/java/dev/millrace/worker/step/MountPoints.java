package dev.millrace.worker.step;

import dev.millrace.sandbox.files.ImageFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Chooses a few mount points that cover all the paths at which a workflow step's container sees
/// stored files (its binds), because bubblewrap needs several milliseconds for each mount.
///
/// A folder that is missing or empty in the image can be replaced as a whole. For example, the
/// binds `/var/lib/cwl/a/x.bam` and `/var/lib/cwl/b/y.bam` need only the mount `/var/lib/cwl`, if
/// the image has other files in `/var/lib`.
final class MountPoints {
  static final String TMP = "/tmp";

  private MountPoints() {}

  /// Returns paths that cover all of `paths`. None of them is inside another.
  ///
  /// @param sharedFolders other mounts, which must not be hidden
  static List<String> covering(
      Collection<String> paths, ImageFiles image, List<Path> sharedFolders) {
    // Each path is covered by the topmost folder above it that is vacant (missing or empty in the
    // image), or else by itself. `vacant` caches those checks. `/tmp` never counts as vacant.
    Map<String, Boolean> vacant = new HashMap<>(Map.of(TMP, false));
    sharedFolders.forEach(
        shared -> foldersAbove(shared.toString()).forEach(folder -> vacant.put(folder, false)));
    Set<String> points = new TreeSet<>();
    for (String path : paths) {
      points.add(
          foldersAbove(path)
              .filter(
                  folder -> vacant.computeIfAbsent(folder, _ -> isMissingOrEmpty(folder, image)))
              .findFirst()
              .orElse(path));
    }
    return points.stream().filter(path -> foldersAbove(path).noneMatch(points::contains)).toList();
  }

  /// The folders above an absolute path, from the top down, without the root.
  static Stream<String> foldersAbove(String path) {
    return Stream.iterate(path.indexOf('/', 1), end -> end > 0, end -> path.indexOf('/', end + 1))
        .map(end -> path.substring(0, end));
  }

  static boolean isMissingOrEmpty(String path, ImageFiles image) {
    Optional<Path> real = image.resolve(Path.of(path));
    if (real.isEmpty()) {
      return true;
    }
    // A file, or a path that leads through a link, can't be replaced.
    if (!image.resolveFolder(Path.of(path)).equals(Optional.of(Path.of(path)))) {
      return false;
    }
    try (Stream<Path> names = Files.list(image.root().resolve(path.substring(1)))) {
      return names.findAny().isEmpty();
    } catch (IOException _) {
      return false;
    }
  }
}
