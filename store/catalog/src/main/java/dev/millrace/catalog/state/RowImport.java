package dev.millrace.catalog.state;

import dev.millrace.base.Bytes;
import dev.millrace.model.BucketName;
import dev.millrace.model.ChunkId;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.Volume;
import dev.millrace.wire.catalog.RowCodec;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;

/// Fills empty tables with the rows of a [RowExport], in its order, and derives the other rows. Not
/// thread-safe.
public final class RowImport {

  private final CatalogTables tables;
  private byte[] lastObject = {};

  public RowImport(CatalogTables tables) {
    this.tables = tables;
  }

  /// Adds rows in one write.
  public void add(List<CatalogRow> rows) {
    Overlay changes = new Overlay(tables);
    for (CatalogRow row : rows) {
      changes.put(row.table(), row.key(), row.value());
      List<ChunkId> named =
          switch (row.table()) {
            case VERSIONS -> Replay.chunks(index(row, changes));
            case TASKS -> Replay.chunks(RowCodec.task(row.value()).output());
            case HELD -> RowCodec.held(row.value());
            default -> List.of();
          };
      for (ChunkId chunk : named) {
        changes.put(
            Table.CHUNKS, Keys.chunk(chunk), Keys.number(new Rows(changes).count(chunk) + 1));
      }
    }
    write(changes);
  }

  private ObjectVersion index(CatalogRow row, Overlay changes) {
    // No derived row has the name of the bucket, so any will do.
    ObjectVersion version = row.version(BucketName.CATALOG);
    byte[] key = Keys.keyOfVersion(row.key());
    changes.put(
        Table.VERSION_IDS,
        Keys.id(version.id()),
        Rows.write(new Rows.Place(row.bucketId(), Bytes.copyOf(key), version.sequence())));
    Keys.alias(row.bucketId(), version)
        .ifPresent(alias -> changes.put(Table.VERSION_IDS, alias, new byte[0]));
    byte[] object = Keys.object(row.bucketId(), key);
    if (!Arrays.equals(object, lastObject)) {
      changes.put(
          version instanceof StoredVersion ? Table.OBJECTS : Table.DELETED,
          object,
          RowCodec.writeListing(version));
      lastObject = object;
    }
    return version;
  }

  /// Replaces the row of each volume.
  ///
  /// @param place gets the row, and whether any chunk of the volume is named
  public void placeVolumes(BiFunction<Volume, Boolean, Volume> place) {
    Overlay changes = new Overlay(tables);
    try (CatalogView.RowCursor volumes = tables.range(Table.VOLUMES, new byte[0])) {
      for (; volumes.valid(); volumes.next()) {
        try (CatalogView.RowCursor chunks = tables.range(Table.CHUNKS, volumes.key())) {
          changes.put(
              Table.VOLUMES,
              volumes.key(),
              RowCodec.write(place.apply(RowCodec.volume(volumes.value()), chunks.valid())));
        }
      }
    }
    write(changes);
  }

  public boolean hasVersion(VersionId id) {
    return new Rows(tables).place(id).isPresent();
  }

  private void write(Overlay changes) {
    tables.write(changes, new CatalogTables.Applied(0, Math.max(0, tables.applied().index()) + 1));
  }
}
