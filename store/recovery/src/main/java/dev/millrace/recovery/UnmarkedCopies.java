package dev.millrace.recovery;

import dev.millrace.base.Id128;
import dev.millrace.catalog.CatalogBackup.Entry;
import dev.millrace.catalog.Lineage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Works out which history each backup copy of the catalog belongs to, for copies from an older
/// release. A copy is either a checkpoint or a range of log entries. Newer copies have the
/// history's id (its *lineage*) in their names, but these *unmarked* ones don't.
///
/// Most stores only ever had one log, so the entry index orders their copies. However, restoring to
/// an earlier moment started a second log that reused the same indexes. This is detected when two
/// copies have different entries at the same index, and only then are the copies' timestamps used
/// to order the logs. A new log starts at each checkpoint that doesn't continue the previous log.
final class UnmarkedCopies {
  private UnmarkedCopies() {}

  /// Returns the copies, each assigned to the log that it belongs to.
  static List<CatalogCopy> assignToLogs(
      List<CatalogCopy> copies, Function<CatalogCopy, List<Entry>> entriesOf) {
    return haveConflictingEntries(copies, entriesOf) ? assignByTime(copies) : copies;
  }

  private static boolean haveConflictingEntries(
      List<CatalogCopy> copies, Function<CatalogCopy, List<Entry>> entriesOf) {
    List<CatalogCopy> logs =
        copies.stream()
            .filter(copy -> !copy.isCheckpoint())
            .sorted(Comparator.comparingLong(copy -> copy.name().firstIndex()))
            .toList();
    // The entries of the current group of overlapping log copies.
    Map<Long, Entry> entriesByIndex = new HashMap<>();
    long highestIndexSeen = -1;
    for (int i = 0; i < logs.size(); i++) {
      CopyName name = logs.get(i).name();
      boolean overlapsBefore = name.firstIndex() <= highestIndexSeen;
      boolean overlapsAfter =
          i + 1 < logs.size() && logs.get(i + 1).name().firstIndex() <= name.lastIndex();
      if (!overlapsBefore) {
        entriesByIndex.clear();
      }
      if (overlapsBefore || overlapsAfter) {
        for (Entry entry : entriesOf.apply(logs.get(i))) {
          Entry other = entriesByIndex.putIfAbsent(entry.index(), entry);
          if (other != null && !other.equals(entry)) {
            return true;
          }
        }
      }
      highestIndexSeen = Math.max(highestIndexSeen, name.lastIndex());
    }
    return false;
  }

  /// Goes through the copies in the order in which they were written (version ids sort by time),
  /// and numbers the logs. A checkpoint continues the current log only if its index is the highest
  /// that this log has reached. For example, after copies up to entry 90, a checkpoint at 90
  /// continues the log, and a checkpoint at 40 starts the next log.
  private static List<CatalogCopy> assignByTime(List<CatalogCopy> copies) {
    List<CatalogCopy> sorted = new ArrayList<>();
    long log = 0;
    long highestIndexInLog = -1;
    for (CatalogCopy copy :
        copies.stream().sorted(Comparator.comparing(copy -> copy.content().version())).toList()) {
      if (copy.isCheckpoint() && copy.name().lastIndex() != highestIndexInLog) {
        log++;
        highestIndexInLog = -1;
      }
      highestIndexInLog = Math.max(highestIndexInLog, copy.name().lastIndex());
      sorted.add(copy.withLineage(new Lineage(CopyName.UNMARKED, new Id128(0, log))));
    }
    return sorted;
  }
}
