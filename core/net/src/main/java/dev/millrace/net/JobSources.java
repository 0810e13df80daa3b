package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.MoveRecord;
import java.util.function.BiFunction;

/// Finds the versions that a job reads.
public final class JobSources {
  private JobSources() {}

  /// Finds a job's input.
  ///
  /// @throws MillraceException NO_SUCH_BUCKET, NO_SUCH_KEY, NO_SUCH_VERSION
  public static StoredVersion input(Catalog catalog, ObjectRef input) {
    return find(catalog, input, "input", "restore it or name an older version");
  }

  /// Finds a script or tool that was sent with a program (`--ship`). Fails like [#input].
  public static StoredVersion shipped(Catalog catalog, ObjectRef file) {
    return find(catalog, file, "shipped file", "ship it again");
  }

  /// Finds an additional file that a command may read (`--with`). Fails like [#input].
  public static StoredVersion withFile(Catalog catalog, ObjectRef file) {
    return find(catalog, file, "--with", "restore it or leave it out");
  }

  /// Finds the archive of a software environment. Fails like [#input].
  public static StoredVersion environment(Catalog catalog, ObjectRef archive) {
    return find(catalog, archive, "environment", "add it again");
  }

  /// Whether a version that a job has read is still stored, under any name.
  public static boolean isStored(Catalog catalog, ObjectRef version) {
    return Failures.tolerating(
        Failures.USER_ERRORS, () -> findFollowingMoves(catalog, version, JobSources::input));
  }

  /// Finds a version that an accepted job refers to, even if it has since been moved. Don't use
  /// this to serve a request, because the caller's permissions were checked only for the name in
  /// the request.
  ///
  /// @param lookup one of this class's lookup methods, such as `input`
  public static StoredVersion findFollowingMoves(
      Catalog catalog, ObjectRef ref, BiFunction<Catalog, ObjectRef, StoredVersion> lookup) {
    // If the version isn't found, look up its latest name and try that. It may be moved again in
    // the meantime, so repeat until the name stops changing.
    for (ObjectRef tried = ref; ; ) {
      try {
        return lookup.apply(catalog, tried);
      } catch (MillraceException e) {
        ObjectRef renamed =
            e.code().kind() == ErrorCode.Kind.USER
                ? MoveRecord.present(catalog::query, ref)
                : tried;
        if (renamed.equals(tried)) {
          throw e;
        }
        tried = renamed;
      }
    }
  }

  private static StoredVersion find(Catalog catalog, ObjectRef ref, String what, String remedy) {
    return switch (catalog.query(new CatalogQuery.GetVersion(ref))) {
      case StoredVersion version -> version;
      case DeleteMarker _ ->
          throw new MillraceException(
              ErrorCode.NO_SUCH_KEY,
              what + " '" + Text.printable(ref.toString()) + "': it was deleted: " + remedy);
    };
  }
}
