package dev.millrace.balancer.admission;

import dev.millrace.model.EntryNames;
import dev.millrace.model.KeyPaths;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Computes the names that a job's inputs get when the job packs them into an archive. The names
/// come from the inputs' labels, which are their paths as the user gave them. Pure.
///
/// A stored input is named relative to the common parent of all requested files and folders, so
/// `mr://lab/2026/ecg/` becomes `ecg/…`. Any other input keeps its label, as a relative path. The
/// names don't change if they are used as labels when the job is run again.
final class ArchiveLabels {
  private static final String SCHEME = "mr://";

  private ArchiveLabels() {}

  static List<String> of(InputParts inputs) {
    int baseLength =
        KeyPaths.commonParent(
                inputs.parts().stream()
                    .flatMap(ArchiveLabels::requestedPaths)
                    .filter(name -> name.startsWith(SCHEME)))
            .length();
    // `FAITHFUL` changes only the characters that could escape the target folder on Windows.
    return EntryNames.FAITHFUL.of(
        inputs.labels().stream()
            .map(label ->
                label.startsWith(SCHEME)
                    ? label.substring(Math.min(baseLength, label.length()))
                    : relative(label))
            .toList());
  }

  private static Stream<String> requestedPaths(InputParts.Part part) {
    return switch (part) {
      case InputParts.Exact exact -> exact.labels().stream();
      case InputParts.Prefixed all -> Stream.of(all.prefix().labelHead() + all.prefix().prefix());
    };
  }

  /// Leaves out the root, `.`, and everything up to the last `..`, as `tar` does.
  private static String relative(String path) {
    List<String> parts = List.of(path.split("/", -1));
    return parts.stream()
        .skip(parts.lastIndexOf("..") + 1L)
        .filter(part -> !part.isEmpty() && !part.equals("."))
        .collect(Collectors.joining("/", "", path.endsWith("/") ? "/" : ""));
  }
}
