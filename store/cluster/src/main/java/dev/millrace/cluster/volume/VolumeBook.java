package dev.millrace.cluster.volume;

import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.net.Pages;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The volume map in the leading master's memory, with what was counted. Rows change through the
/// log. Thread-safe.
final class VolumeBook {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeBook.class);

  private final Catalog catalog;
  private final ConcurrentMap<VolumeId, VolumeFacts> volumes = new ConcurrentSkipListMap<>();
  private final Set<VolumeId> claimed = ConcurrentHashMap.newKeySet();

  /// False at first, and after a command whose outcome is not known.
  private volatile boolean current;

  VolumeBook(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Reads the rows from the catalog, unless they are known.
  void load() {
    if (!current) {
      reload();
    }
  }

  void reload() {
    Pages.all(catalog, CatalogQuery.ListVolumes::new, Volume::id).forEach(this::note);
    current = true;
  }

  private void note(Volume row) {
    volumes.merge(
        row.id(),
        new VolumeFacts(row, Optional.empty(), Demand.UNKNOWN),
        (known, _) ->
            known.row().epoch() > row.epoch()
                ? known
                : new VolumeFacts(row, known.count(), known.demand()));
  }

  List<VolumeFacts> all() {
    return List.copyOf(volumes.values());
  }

  /// The volumes of which a node is a member.
  List<VolumeFacts> of(NodeId node) {
    return volumes.values().stream().filter(facts -> facts.row().members().contains(node)).toList();
  }

  Optional<VolumeFacts> find(VolumeId id) {
    return Optional.ofNullable(volumes.get(id));
  }

  boolean isCurrent(Volume row) {
    return find(row.id()).filter(facts -> facts.row().equals(row)).isPresent();
  }

  Volume create(StoragePolicy policy, List<NodeId> members) {
    return changed(execute(new CatalogCommand.CreateVolume(policy, members)));
  }

  /// Replaces a row by that of the next epoch.
  ///
  /// @throws MillraceException PRECONDITION_FAILED when it was changed meanwhile
  Volume change(Volume next) {
    execute(new CatalogCommand.ChangeVolume(next));
    return changed(next);
  }

  /// The same, and on to an epoch that no node has seen. Nodes are ahead of a catalog that was
  /// restored.
  Volume advance(Volume next, Sites sites) {
    long seen = sites.epoch(next.id());
    Volume row = change(next);
    while (row.epoch() <= seen) {
      row = change(row.next(row.state(), row.members()));
    }
    return row;
  }

  private <R> R execute(CatalogCommand<R> command) {
    try {
      return catalog.execute(command);
    } catch (MillraceException e) {
      current = false;
      throw e;
    }
  }

  private Volume changed(Volume row) {
    note(row);
    LOG.info(
        "event=volume-set volume={} state={} epoch={} policy={} members={}",
        row.id(),
        row.state(),
        row.epoch(),
        row.policy(),
        row.members().stream().map(NodeId::brief).collect(Collectors.joining(",")));
    return row;
  }

  /// Notes a count, unless the volume has changed since it began.
  void counted(VolumeId id, Count count) {
    volumes.computeIfPresent(
        id,
        (_, known) ->
            known.row().epoch() == count.epoch()
                ? new VolumeFacts(known.row(), Optional.of(count), known.demand())
                : known);
  }

  void demanded(VolumeId id, Demand demand) {
    volumes.computeIfPresent(id, (_, known) -> new VolumeFacts(known.row(), known.count(), demand));
  }

  /// Reserves a volume for one piece of work, so that no work is wasted. Safety comes from the
  /// epochs.
  ///
  /// @return false when it is reserved already
  boolean claim(VolumeId id) {
    return claimed.add(id);
  }

  void release(VolumeId id) {
    claimed.remove(id);
  }

  boolean isClaimed(VolumeId id) {
    return claimed.contains(id);
  }
}
