package dev.millrace.cluster.volume;

import dev.millrace.model.ChunkId;
import dev.millrace.model.Extent;
import dev.millrace.net.Losses;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The lost chunks of a cluster, by the last census of each volume. Thread-safe.
record CountedLosses(VolumeBook book, Fleet fleet, VolumeView<Boolean> endangered)
    implements Losses {
  CountedLosses(VolumeBook book, Fleet fleet) {
    this(book, fleet, VolumeView.where(book, fleet, VolumeFacts::endangered));
  }

  @Override
  public boolean possible() {
    book.load();
    return !endangered.get().isEmpty();
  }

  @Override
  public Set<ChunkId> among(List<Extent> chunks) {
    book.load();
    Sites sites = fleet.sites();
    return chunks.stream()
        .filter(extent ->
            book.find(extent.chunk().volume())
                .filter(facts -> facts.hasLost(extent, sites))
                .isPresent())
        .map(Extent::chunk)
        .collect(Collectors.toSet());
  }
}
