package dev.millrace.cluster.volume;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.model.VolumeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;

/// A value for some of the volumes, which is computed again only for those that have changed.
/// Thread-safe.
final class VolumeView<T> {
  private final VolumeBook book;
  private final VolumeBook.Changes changes;
  private final Fleet fleet;
  private final BiFunction<VolumeFacts, Sites, Optional<T>> function;

  @GuardedBy("this")
  private final SortedMap<VolumeId, T> values = new TreeMap<>();

  @GuardedBy("this")
  private Map<VolumeId, T> snapshot = Map.of();

  /// @param function must not depend on the time, or on the amount of free space
  VolumeView(VolumeBook book, Fleet fleet, BiFunction<VolumeFacts, Sites, Optional<T>> function) {
    this.book = book;
    this.changes = book.watch();
    this.fleet = fleet;
    this.function = function;
  }

  /// The volumes that pass a test.
  static VolumeView<Boolean> where(
      VolumeBook book, Fleet fleet, BiPredicate<VolumeFacts, Sites> test) {
    return new VolumeView<>(
        book,
        fleet,
        (facts, sites) -> test.test(facts, sites) ? Optional.of(true) : Optional.empty());
  }

  /// The values now, in the order of the ids. The map does not change.
  synchronized Map<VolumeId, T> get() {
    fleet.noteChanges();
    List<VolumeFacts> changed = book.visit(changes.take());
    Sites sites = fleet.sites();
    boolean differs = false;
    for (VolumeFacts facts : changed) {
      T now = function.apply(facts, sites).orElse(null);
      T before = now == null ? values.remove(facts.id()) : values.put(facts.id(), now);
      differs |= !Objects.equals(before, now);
    }
    if (differs) {
      snapshot = Collections.unmodifiableMap(new TreeMap<>(values));
    }
    return snapshot;
  }
}
