package dev.millrace.catalog.state;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectVersion;
import dev.millrace.wire.catalog.RowCodec;
import java.util.Map;
import java.util.function.Consumer;

/// Iterates over all versions and delete markers in users' buckets, excluding system buckets.
final class UsersVersions {
  private static final ObjectKey ANY_KEY = new ObjectKey("-");

  private UsersVersions() {}

  /// Reads all versions. A row's value contains neither the bucket nor the key, so every version is
  /// given the placeholders `BucketName.CATALOG` and `ANY_KEY`, which `action` must not rely on.
  static void forEach(CatalogView view, Consumer<ObjectVersion> action) {
    Map<Long, BucketName> names = new Rows(view).bucketNames();
    try (CatalogView.RowCursor rows = view.rows(Table.VERSIONS)) {
      for (rows.seek(new byte[0]); rows.valid(); rows.next()) {
        BucketName bucket = names.get(Keys.bucketOf(rows.key()));
        if (bucket != null && !bucket.system()) {
          action.accept(RowCodec.version(BucketName.CATALOG, ANY_KEY, rows.value()));
        }
      }
    }
  }
}
