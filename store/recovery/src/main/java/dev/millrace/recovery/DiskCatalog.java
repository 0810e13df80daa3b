package dev.millrace.recovery;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.Catalog;
import dev.millrace.volumes.Disks;
import dev.millrace.wire.catalog.RowCodec;
import java.util.List;
import java.util.Optional;

/// A substitute for the catalog while it is missing. It only knows that every volume on this node's
/// disks is on this node, which is enough for reading. Everything else is UNAVAILABLE.
public final class DiskCatalog implements Catalog {
  private final NodeId node;
  private final Disks disks;

  public DiskCatalog(NodeId node, Disks disks) {
    this.node = node;
    this.disks = disks;
  }

  @Override
  public <R> R execute(CatalogCommand<R> command) {
    throw absent();
  }

  @Override
  @SuppressWarnings("unchecked") // each case returns what its query's type parameter says
  public <R> R query(CatalogQuery<R> query) {
    return switch (query) {
      case CatalogQuery.GetVolume q -> (R) Optional.of(volume(q.id()));
      case CatalogQuery.ListVolumes q -> (R) volumes(q.after());
      default -> throw absent();
    };
  }

  private Volume volume(VolumeId id) {
    return new Volume(id, new StoragePolicy.Replicated(1), List.of(node), Volume.State.SEALED, 0);
  }

  private Page<Volume> volumes(Optional<VolumeId> after) {
    Page.Filler<Volume> page = new Page.Filler<>();
    List<VolumeId> here =
        disks.volumes().stream()
            .map(usage -> usage.id())
            .filter(id -> after.isEmpty() || id.compareTo(after.get()) > 0)
            .sorted()
            .toList();
    for (VolumeId id : here) {
      Volume volume = volume(id);
      if (!page.add(volume, RowCodec.message(volume).getSerializedSize())) {
        return page.full();
      }
    }
    return page.last();
  }

  private static MillraceException absent() {
    return new MillraceException(
        ErrorCode.UNAVAILABLE, "catalog: it is being restored: try again after the restore");
  }

  @Override
  public void close() {
    // there is nothing to close
  }
}
