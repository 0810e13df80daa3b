package dev.millrace.net;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogQuery;

/// Finds the versions that a job reads.
public final class JobSources {
  private JobSources() {}

  /// An input of a job.
  ///
  /// @throws MillraceException NO_SUCH_BUCKET, NO_SUCH_KEY, NO_SUCH_VERSION
  public static StoredVersion input(Catalog catalog, ObjectRef input) {
    return find(catalog, input, "input", "restore it or name an older version");
  }

  /// A file that was shipped with a program. Fails as [#input].
  public static StoredVersion shipped(Catalog catalog, ObjectRef file) {
    return find(catalog, file, "shipped file", "ship it again");
  }

  /// A file of `--with`. Fails as [#input].
  public static StoredVersion with(Catalog catalog, ObjectRef file) {
    return find(catalog, file, "--with", "restore it or leave it out");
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
