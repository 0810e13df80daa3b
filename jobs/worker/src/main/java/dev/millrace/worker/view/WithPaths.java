package dev.millrace.worker.view;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.WithFiles;
import dev.millrace.mount.BucketTree;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The files of `--with` by their paths, which are `BUCKET/KEY`.
public record WithPaths(Map<String, ObjectRef> files) {
  public WithPaths {
    files = Map.copyOf(files);
  }

  /// Refuses keys that can't be files. Leaving them out could change an answer without a word.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static WithPaths of(List<WithFiles> with) {
    Map<String, ObjectRef> files = new HashMap<>();
    for (WithFiles named : with) {
      for (ObjectRef version : named.versions()) {
        String path = version.bucket() + "/" + version.key();
        if (!Stream.of(path.split("/", -1)).allMatch(BucketTree::isFileName)) {
          throw invalid(path, "no file can have this name", "rename it");
        }
        if (!files.computeIfAbsent(path, _ -> version).equals(version)) {
          throw invalid(path, "it is named with two versions", "name it once");
        }
      }
    }
    for (String path : files.keySet()) {
      for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
        if (files.containsKey(path.substring(0, slash))) {
          throw invalid(path.substring(0, slash), "it is a file and also a folder", "rename one");
        }
      }
    }
    return new WithPaths(files);
  }

  private static MillraceException invalid(String path, String why, String remedy) {
    return new MillraceException(
        ErrorCode.INVALID_ARGUMENT,
        "--with '" + Text.printable(path) + "': " + why + ": " + remedy);
  }
}
