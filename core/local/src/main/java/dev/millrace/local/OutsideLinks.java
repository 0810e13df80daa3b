package dev.millrace.local;

import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The symbolic links that lead out of a folder that is uploaded. Following one would upload files
/// that the user didn't choose. Not thread-safe.
public final class OutsideLinks {
  private static final int MAX_LISTED = 100;
  private static final String REMEDY =
      "use '--links follow' to upload the targets, '--links keep' to store only the links, or '--links skip'";
  private static final String INPUT_REMEDY =
      "use '--links follow' to upload the targets, or move the links out of the folder";

  /// The first links, each as `LINK -> TARGET`.
  private final Set<String> listed = new TreeSet<>();

  private boolean hasMore;

  OutsideLinks() {}

  /// Reads the trees, and fails with INVALID_ARGUMENT if they have such links. The error lists
  /// them.
  public static void requireNone(Stream<LocalTree> trees, StopSignal stop) {
    requireEmpty(trees.map(tree -> tree.findOutsideLinks(stop)).toList(), REMEDY);
  }

  /// Like [#requireNone], for a folder that is uploaded for a job.
  public static void requireNoneInInput(LocalTree tree, StopSignal stop) {
    requireEmpty(List.of(tree.findOutsideLinks(stop)), INPUT_REMEDY);
  }

  /// Like [#requireNone], for files that are uploaded for a job.
  ///
  /// @param folder the real path of the folder in which the files were found
  public static void requireNoneInInput(Path folder, List<Path> files) throws IOException {
    OutsideLinks found = new OutsideLinks();
    for (Path file : files) {
      Path target = file.toRealPath();
      if (!target.startsWith(folder)) {
        var _ = found.add(file, target);
      }
    }
    requireEmpty(List.of(found), INPUT_REMEDY);
  }

  private static void requireEmpty(List<OutsideLinks> found, String remedy) {
    String links =
        found.stream().flatMap(it -> it.listed.stream()).collect(Collectors.joining(", "));
    if (!links.isEmpty()) {
      throw MillraceException.invalid(
          "%s%s: these symbolic links lead out of their folder, so nothing was uploaded: %s"
              .formatted(
                  links, found.stream().anyMatch(it -> it.hasMore) ? " and more" : "", remedy));
    }
  }

  /// Records a link, and returns the error for it alone.
  MillraceException add(Path link, Path target) {
    String shown = PathNames.shown(link) + " -> " + PathNames.shown(target);
    if (listed.size() < MAX_LISTED) {
      listed.add(shown);
    } else {
      hasMore |= !listed.contains(shown);
    }
    return MillraceException.invalid(
        shown + ": a symbolic link that leads out of the folder: " + REMEDY);
  }
}
