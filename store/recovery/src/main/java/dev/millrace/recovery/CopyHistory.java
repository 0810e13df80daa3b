package dev.millrace.recovery;

import dev.millrace.catalog.Lineage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// All copies of the catalog that were found, in the order of their contents. It tells what can be
/// restored from them. It uses no clock. A value.
///
/// @param copies in [CatalogCopy#ORDER]
record CopyHistory(List<CatalogCopy> copies) {
  /// The position of an entry in one life of the log.
  record Place(Lineage lineage, long index) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = lineage.compareTo(other.lineage);
      return order != 0 ? order : Long.compare(index, other.index);
    }
  }

  /// A plan for a restore.
  ///
  /// @param base the first checkpoint
  /// @param log the copies that follow it without a gap
  /// @param throughIndex the last entry to restore; [Long#MAX_VALUE] for all
  /// @param end the last entry in the copies without a gap
  /// @param wanted nothing after this position was requested; empty for no limit
  record Plan(
      CatalogCopy base,
      List<CatalogCopy> log,
      long throughIndex,
      long end,
      Optional<Place> wanted) {
    Plan {
      log = List.copyOf(log);
    }

    /// Whether a copy contains requested entries that this plan does not restore.
    boolean lacks(CatalogCopy copy) {
      CopyName name = copy.name();
      boolean within =
          wanted.isEmpty()
              || new Place(name.lineage(), name.firstIndex()).compareTo(wanted.get()) <= 0;
      int order = name.lineage().compareTo(base.name().lineage());
      return within && (order > 0 || (order == 0 && name.lastIndex() > end));
    }
  }

  CopyHistory {
    copies = copies.stream().sorted(CatalogCopy.ORDER).toList();
  }

  /// The same history without a damaged copy.
  CopyHistory without(CatalogCopy damaged) {
    return new CopyHistory(copies.stream().filter(copy -> !copy.equals(damaged)).toList());
  }

  /// The first state that can be restored; empty when there is no checkpoint.
  Optional<CatalogCopy> firstCheckpoint() {
    return copies.stream().filter(CatalogCopy::isCheckpoint).findFirst();
  }

  /// The newest state that can be restored.
  ///
  /// @param wanted restores nothing after this position
  /// @return empty when there is no checkpoint before this position
  Optional<Plan> plan(Optional<Place> wanted) {
    @Nullable CatalogCopy base = null;
    for (CatalogCopy copy : copies) {
      Place at = new Place(copy.name().lineage(), copy.name().lastIndex());
      if (copy.isCheckpoint() && (wanted.isEmpty() || at.compareTo(wanted.get()) <= 0)) {
        base = copy;
      }
    }
    return base == null ? Optional.empty() : Optional.of(plan(base, wanted));
  }

  private Plan plan(CatalogCopy base, Optional<Place> wanted) {
    Lineage lineage = base.name().lineage();
    long through =
        wanted
            .filter(place -> place.lineage().equals(lineage))
            .map(Place::index)
            .orElse(Long.MAX_VALUE);
    List<CatalogCopy> log = new ArrayList<>();
    long end = base.name().lastIndex();
    for (CatalogCopy copy : copies) {
      if (copy.name() instanceof CopyName.Log name
          && name.lineage().equals(lineage)
          && end < through
          && name.firstIndex() <= end + 1
          && name.lastIndex() > end) {
        log.add(copy);
        end = name.lastIndex();
      }
    }
    return new Plan(base, log, through, end, wanted);
  }
}
