package dev.millrace.recovery;

import dev.millrace.catalog.Lineage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// All backup copies of the catalog that were found (checkpoints and ranges of log entries), in log
/// order, with methods that work out what can be restored from them. It doesn't use timestamps, and
/// streams the copies instead of keeping them in memory.
///
/// @param source supplies the copies in [CatalogCopy#ORDER], and may be called repeatedly
record CopyHistory(Supplier<Stream<CatalogCopy>> source) {
  /// The position of a log entry. The lineage identifies the history of the log that the entry
  /// belongs to, since every restore starts a new one.
  record Place(Lineage lineage, long index) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = lineage.compareTo(other.lineage);
      return order != 0 ? order : Long.compare(index, other.index);
    }
  }

  /// A plan for a restore.
  ///
  /// @param base the checkpoint to start from
  /// @param throughIndex the index of `wanted` if that is in the same lineage as `base`. Otherwise
  ///   [Long#MAX_VALUE], which restores all entries up to `end`
  /// @param end the index of the last entry in the gapless chain of copies that starts at `base`
  /// @param wanted the last position that was requested, or empty for no limit
  record Plan(CatalogCopy base, long throughIndex, long end, Optional<Place> wanted) {

    /// Whether a copy contains requested entries that this plan does not restore.
    boolean omits(CatalogCopy copy) {
      CopyName name = copy.name();
      boolean startsInRequestedRange =
          wanted.isEmpty()
              || new Place(name.lineage(), name.firstIndex()).compareTo(wanted.get()) <= 0;
      int order = name.lineage().compareTo(base.name().lineage());
      // The plan doesn't reach a later lineage, or the entries after a gap in its own lineage.
      return startsInRequestedRange && (order > 0 || (order == 0 && name.lastIndex() > end));
    }
  }

  Stream<CatalogCopy> copies() {
    return source.get();
  }

  /// The newest copy that `wanted` selects.
  Optional<CatalogCopy> last(Predicate<CatalogCopy> wanted) {
    return copies().filter(wanted).reduce((_, later) -> later);
  }

  /// Returns this history without a damaged copy.
  CopyHistory without(CatalogCopy damaged) {
    return new CopyHistory(() -> copies().filter(copy -> !copy.equals(damaged)));
  }

  /// Returns the earliest checkpoint, which is the earliest state that can be restored.
  Optional<CatalogCopy> firstCheckpoint() {
    return copies().filter(CatalogCopy::isCheckpoint).findFirst();
  }

  /// Plans the restore of the newest possible state.
  ///
  /// @param wanted the last position to restore, or empty for no limit
  /// @return the plan, or empty if there is no checkpoint at or before that position
  Optional<Plan> plan(Optional<Place> wanted) {
    return last(copy ->
            copy.isCheckpoint() && (wanted.isEmpty() || copy.end().compareTo(wanted.get()) <= 0))
        .map(base -> plan(base, wanted));
  }

  private Plan plan(CatalogCopy base, Optional<Place> wanted) {
    Lineage lineage = base.name().lineage();
    long through =
        wanted
            .filter(place -> place.lineage().equals(lineage))
            .map(Place::index)
            .orElse(Long.MAX_VALUE);
    long end = log(base, through).reduce(base, (_, later) -> later).name().lastIndex();
    return new Plan(base, through, end, wanted);
  }

  /// Returns the log copies that follow a checkpoint without a gap, up to the copy that contains
  /// the entry `through`.
  Stream<CatalogCopy> log(CatalogCopy base, long through) {
    AtomicLong end = new AtomicLong(base.name().lastIndex());
    return copies()
        .filter(copy -> {
          // `end` is the last index covered so far. A copy extends the chain if it starts no later
          // than the following index, and ends after `end`. Copies may overlap.
          boolean extendsChain =
              copy.name() instanceof CopyName.Log name
                  && name.lineage().equals(base.name().lineage())
                  && end.get() < through
                  && name.firstIndex() <= end.get() + 1
                  && name.lastIndex() > end.get();
          if (extendsChain) {
            end.set(copy.name().lastIndex());
          }
          return extendsChain;
        });
  }
}
