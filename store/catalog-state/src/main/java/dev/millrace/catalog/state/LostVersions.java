package dev.millrace.catalog.state;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Finds the versions that were lost when two catalogs diverged. The catalogs share their history
/// up to some entry. A version that only one of them has was either stored after that entry, or
/// permanently deleted in the other catalog.
public final class LostVersions {
  private LostVersions() {}

  /// Returns the versions in users' buckets that `diverged` gained after the last shared version,
  /// and that `current` lacks. The oldest version of each key comes first.
  public static List<ObjectRef> of(CatalogView diverged, CatalogView current) {
    Rows rows = new Rows(current);
    // Versions are numbered in the order of their commits. The first pass finds the sequence number
    // of the last version that both catalogs share. An earlier version that `current` lacks was
    // deleted there rather than lost.
    long[] lastShared = {0};
    forEach(
        diverged,
        version -> {
          if (version.sequence() > lastShared[0] && isShared(version, rows)) {
            lastShared[0] = version.sequence();
          }
        });
    // The second pass collects the later versions whose ids `current` doesn't have under any name.
    List<ObjectRef> lost = new ArrayList<>();
    forEach(
        diverged,
        version -> {
          if (version instanceof StoredVersion
              && version.sequence() > lastShared[0]
              && !version.bucket().system()
              && rows.findPlace(version.id()).isEmpty()) {
            lost.add(new ObjectRef(version.bucket(), version.key(), Optional.of(version.id())));
          }
        });
    return lost.reversed();
  }

  /// Reads a lost version from the diverged catalog.
  public static StoredVersion read(CatalogView diverged, ObjectRef version) {
    return new Rows(diverged).stored(version).orElseThrow();
  }

  /// Whether both catalogs got a version from the same log entry. The times are compared too,
  /// because a commit that a client resent may have been applied to each catalog separately.
  private static boolean isShared(ObjectVersion version, Rows rows) {
    return rows.bucket(version.bucket())
        .flatMap(bucket -> rows.version(bucket, version.key(), version.id()))
        .filter(other -> other.storedMillis() == version.storedMillis())
        .isPresent();
  }

  private static void forEach(CatalogView view, Consumer<ObjectVersion> action) {
    Map<Long, BucketName> names = new Rows(view).bucketNames();
    view.forEach(
        Table.VERSIONS,
        row -> {
          BucketName bucket = names.get(row.bucketId());
          if (bucket != null) {
            action.accept(row.version(bucket));
          }
        });
  }
}
