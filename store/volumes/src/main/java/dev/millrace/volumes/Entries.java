package dev.millrace.volumes;

import dev.millrace.wire.volume.IndexEntry;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Index entries in the unsigned order of their local ids, one at a time. Not thread-safe.
@FunctionalInterface
interface Entries {
  /// The next entry; null after the last.
  @Nullable IndexEntry next() throws IOException;

  static Entries of(List<IndexEntry> sorted) {
    Iterator<IndexEntry> all = sorted.iterator();
    return () -> all.hasNext() ? all.next() : null;
  }

  /// All entries of the sources. Of those with one id, that of an earlier source comes first.
  static Entries merged(List<Entries> sources) throws IOException {
    @Nullable IndexEntry[] heads = new IndexEntry[sources.size()];
    for (int i = 0; i < heads.length; i++) {
      heads[i] = sources.get(i).next();
    }
    return () -> {
      IndexEntry least = null;
      int source = 0;
      for (int i = 0; i < heads.length; i++) {
        IndexEntry head = heads[i];
        if (head != null
            && (least == null || Long.compareUnsigned(head.local(), least.local()) < 0)) {
          least = head;
          source = i;
        }
      }
      if (least != null) {
        heads[source] = sources.get(source).next();
      }
      return least;
    };
  }

  /// The entry that counts for each id.
  ///
  /// @param sources the newest first
  /// @param deletions whether an id whose entry is a deletion is kept
  static Entries newest(List<Entries> sources, boolean deletions) throws IOException {
    Entries all = merged(sources);
    return new Entries() {
      private @Nullable IndexEntry previous;

      @Override
      public @Nullable IndexEntry next() throws IOException {
        for (IndexEntry entry = all.next(); entry != null; entry = all.next()) {
          boolean first = previous == null || previous.local() != entry.local();
          previous = entry;
          if (first && (deletions || !entry.isDeletion())) {
            return entry;
          }
        }
        return null;
      }
    };
  }
}
