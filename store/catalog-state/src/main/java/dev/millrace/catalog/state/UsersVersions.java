package dev.millrace.catalog.state;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectVersion;
import java.util.Map;
import java.util.function.Consumer;

/// Iterates over all versions and delete markers in users' buckets, excluding system buckets.
final class UsersVersions {
  private UsersVersions() {}

  static void forEach(CatalogView view, Consumer<ObjectVersion> action) {
    Map<Long, BucketName> names = new Rows(view).bucketNames();
    view.forEach(
        Table.VERSIONS,
        row -> {
          BucketName bucket = names.get(row.bucketId());
          if (bucket != null && !bucket.system()) {
            action.accept(row.version(bucket));
          }
        });
  }
}
