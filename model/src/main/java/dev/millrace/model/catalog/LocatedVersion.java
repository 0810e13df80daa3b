package dev.millrace.model.catalog;

import dev.millrace.model.Content;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A version, and the rows that its volumes had at the same moment.
///
/// @param volumes in the order of the manifest. Any row may be absent: the volume map does not have
///   it, it comes after the first [#MOST_VOLUMES], or an older master answered. A reader asks for
///   such a row with [CatalogQuery.GetVolume]
public record LocatedVersion(ObjectVersion version, List<Volume> volumes) {
  /// Bounds the size of an answer and the work of the master. A writer changes its volume after 64
  /// MiB, so this usually covers 16 GiB or more.
  public static final int MOST_VOLUMES = 256;

  public LocatedVersion {
    volumes = List.copyOf(volumes);
  }

  /// Looks up each of the first volumes of a version once.
  public static LocatedVersion of(
      ObjectVersion version, Function<VolumeId, Optional<Volume>> volumeMap) {
    if (version instanceof StoredVersion stored
        && stored.stored().content() instanceof Content.Chunked chunked) {
      return new LocatedVersion(
          version,
          chunked.manifest().extents().stream()
              .map(extent -> extent.chunk().volume())
              .distinct()
              .limit(MOST_VOLUMES)
              .flatMap(id -> volumeMap.apply(id).stream())
              .toList());
    }
    return new LocatedVersion(version, List.of());
  }

  /// The row of a volume, if it is among [#volumes].
  public Optional<Volume> volume(VolumeId id) {
    return volumes.stream().filter(volume -> volume.id().equals(id)).findFirst();
  }
}
