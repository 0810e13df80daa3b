package dev.millrace.recovery;

import dev.millrace.base.Id128;
import dev.millrace.catalog.CatalogBackup.Entry;
import dev.millrace.catalog.Lineage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Separates the logs of copies whose names have no life, because an older version of Millrace made
/// them.
///
/// Most homes had only one log, and its index gives the order of the copies. A restore to an
/// earlier moment began a second log, which used the same indices again. This shows when two copies
/// have different entries with the same index. Only then the clock's time of the copies decides the
/// order of the logs. A log ends at a checkpoint that does not continue it.
final class UnmarkedCopies {
  private UnmarkedCopies() {}

  /// Reads the entries of a copy of the log. Returns none when it can't be read.
  interface Reader {
    List<Entry> entries(CatalogCopy log);
  }

  /// The copies, each with its log.
  static List<CatalogCopy> sorted(List<CatalogCopy> copies, Reader reader) {
    return contradict(copies, reader) ? byTime(copies) : copies;
  }

  private static boolean contradict(List<CatalogCopy> copies, Reader reader) {
    List<CatalogCopy> logs =
        copies.stream()
            .filter(copy -> !copy.isCheckpoint())
            .sorted(Comparator.comparingLong(copy -> copy.name().firstIndex()))
            .toList();
    // The entries of all logs that overlap with the longest one so far.
    Map<Long, Entry> known = new HashMap<>();
    long reached = -1;
    for (int i = 0; i < logs.size(); i++) {
      CopyName name = logs.get(i).name();
      boolean overlapsBefore = name.firstIndex() <= reached;
      boolean overlapsAfter =
          i + 1 < logs.size() && logs.get(i + 1).name().firstIndex() <= name.lastIndex();
      if (!overlapsBefore) {
        known.clear();
      }
      if (overlapsBefore || overlapsAfter) {
        for (Entry entry : reader.entries(logs.get(i))) {
          Entry other = known.putIfAbsent(entry.index(), entry);
          if (other != null && !other.equals(entry)) {
            return true;
          }
        }
      }
      reached = Math.max(reached, name.lastIndex());
    }
    return false;
  }

  private static List<CatalogCopy> byTime(List<CatalogCopy> copies) {
    List<CatalogCopy> sorted = new ArrayList<>();
    long log = 0;
    long last = -1;
    for (CatalogCopy copy :
        copies.stream().sorted(Comparator.comparing(copy -> copy.content().version())).toList()) {
      if (copy.isCheckpoint() && copy.name().lastIndex() != last) {
        log++;
        last = -1;
      }
      last = Math.max(last, copy.name().lastIndex());
      sorted.add(copy.in(new Lineage(CopyName.UNMARKED, new Id128(0, log))));
    }
    return sorted;
  }
}
