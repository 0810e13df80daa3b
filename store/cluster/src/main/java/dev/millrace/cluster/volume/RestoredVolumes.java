package dev.millrace.cluster.volume;

import dev.millrace.base.Waits;
import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.net.VolumeFilling;
import dev.millrace.wire.volume.Inventory;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Places the volumes of a restored cluster. A volume is claimed while it is filled, so neither
/// repairs nor other writers touch it. Thread-safe.
final class RestoredVolumes implements VolumeFilling {

  private final VolumeBook book;
  private final Fleet fleet;

  RestoredVolumes(VolumeBook book, Fleet fleet) {
    this.book = book;
    this.fleet = fleet;
  }

  @Override
  public void fill(VolumeId volume, long bytes, Consumer<Volume> writer) {
    book.load();
    while (!book.claim(volume)) {
      Waits.pause("restore", Duration.ofMillis(100));
    }
    try {
      // Their free space has changed with the last volume.
      fleet.sites().where(site -> !site.lost()).forEach(site -> fleet.ask(site.id()));
      Sites sites = fleet.sites();
      Volume before = book.find(volume).orElseThrow().row();
      Volume open =
          book.advance(before.next(Volume.State.CLOSED, members(before, bytes, sites)), sites);
      open.members().forEach(member -> fleet.open(member, open));
      writer.accept(open);
      Volume sealed = book.change(open.next(Volume.State.SEALED, open.members()));
      for (NodeId member : sealed.members()) {
        fleet.at(member).seal(sealed.storedAs(member), sealed.epoch());
        fleet.ask(member);
      }
    } finally {
      book.release(volume);
    }
  }

  /// The members of an earlier attempt stay if they can, because they have some of the chunks.
  private static List<NodeId> members(Volume row, long bytes, Sites sites) {
    Need need = Need.of(row.policy(), Set.of(), sites);
    List<Site> roomy =
        sites.where(site ->
            site.roomBytes() + site.holding(row).map(Inventory.Holding::bytes).orElse(0L)
                > bytes / row.policy().needed());
    return need.isMetBy(row) && Sites.ids(roomy).containsAll(row.members())
        ? row.members()
        : Sites.ids(need.place(roomy, new SecureRandom()));
  }
}
