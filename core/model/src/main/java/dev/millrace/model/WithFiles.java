package dev.millrace.model;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// A `--with` option: a stored file or folder that every run of a command can read.
///
/// @param path a key, or a prefix that is empty or ends with `/`
/// @param versions the exact versions of the files. In a request this is empty, which means the
///   current versions
public record WithFiles(BucketName bucket, String path, List<ObjectRef> versions) {
  /// The maximum total number of `--with` files in a job. It is limited because the message that
  /// assigns each task lists them all.
  public static final int MOST_FILES = 25_000;

  /// The maximum number of versions that a job's progress report lists.
  private static final int MAX_LISTED = 1000;

  /// Checks that all versions are under the path, because permissions are checked only on the path.
  ///
  /// @throws MillraceException INVALID_ARGUMENT, INVALID_KEY
  public WithFiles {
    versions = List.copyOf(versions);
    if (!path.isEmpty()) {
      var _ = new ObjectKey(path);
    }
    if (bucket.system()) {
      throw invalid(
          bucket, path, "the bucket is reserved for Millrace: choose one of your own buckets");
    }
    for (ObjectRef version : versions) {
      String key = version.key().value();
      if (!version.bucket().equals(bucket)
          || !(isFolder(path) ? key.startsWith(path) : key.equals(path))
          || version.version().isEmpty()) {
        throw invalid(
            bucket,
            path,
            "'%s' is not a version of one of its files: omit the versions"
                .formatted(Text.printable(version.toString())));
      }
    }
  }

  /// Names a file or a folder without versions, which means the current ones.
  public WithFiles(BucketName bucket, String path) {
    this(bucket, path, List.of());
  }

  /// Whether a program has so many files that [JobProgress] leaves their versions out.
  public static boolean areMany(Program program) {
    int count = 0;
    for (WithFiles files : program.settings().with()) {
      count += files.versions.size();
    }
    return count > MAX_LISTED;
  }

  /// Whether a version is among the `--with` files of a program ([ProgramSettings#withVersions]).
  public static boolean include(Program program, ObjectRef version) {
    // Try a binary search first, because this is called for each file that a command opens, and the
    // versions are usually sorted.
    for (WithFiles files : program.settings().with()) {
      if (version.key().value().startsWith(files.path)) {
        int index =
            Collections.binarySearch(files.versions, version, Comparator.comparing(ObjectRef::key));
        if (index >= 0 && files.versions.get(index).equals(version)) {
          return true;
        }
      }
    }
    return program.settings().withVersions().contains(version);
  }

  public boolean isFolder() {
    return isFolder(path);
  }

  private static boolean isFolder(String path) {
    return path.isEmpty() || path.endsWith("/");
  }

  /// The name as a person types it.
  public String name() {
    return "mr://" + bucket + "/" + path;
  }

  private static MillraceException invalid(BucketName bucket, String path, String why) {
    return MillraceException.invalid(
        "--with '" + Text.printable(bucket + "/" + path) + "': " + why);
  }
}
