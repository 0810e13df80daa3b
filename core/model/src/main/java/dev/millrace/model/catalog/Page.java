package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.base.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// One page of a long, ordered result. To get the next page, repeat the query with the last entry
/// of this page.
///
/// Each page is a consistent snapshot, but different pages may reflect different moments. An entry
/// that is added or removed between two pages may or may not appear.
///
/// @param entries at most [Limits#PAGE_ENTRIES], totalling about [Limits#PAGE_BYTES], although a
///   single entry can be larger. Only the last page can be empty
/// @param last whether this is the last page
public record Page<E>(List<E> entries, boolean last) {
  public Page {
    entries = List.copyOf(entries);
    Check.that(last || !entries.isEmpty(), "an empty page that others follow");
  }

  /// The entries of all pages. The first page is read at once, and each further one when the stream
  /// reaches it.
  ///
  /// @param read gives the page that begins after an entry; absent for the first page
  public static <E> Stream<E> stream(Function<Optional<E>, Page<E>> read) {
    return Stream.iterate(
            read.apply(Optional.empty()),
            page -> !page.entries.isEmpty(),
            page ->
                page.last
                    ? new Page<>(List.of(), true)
                    : read.apply(Optional.of(page.entries.getLast())))
        .flatMap(page -> page.entries.stream());
  }

  /// Returns the first entries of a stream as a page. One extra entry is consumed to find out
  /// whether more follow.
  ///
  /// @param limit at least 1
  public static <E> Page<E> first(Stream<E> all, int limit) {
    List<E> entries = all.limit(limit + 1L).toList();
    return new Page<>(entries.subList(0, Math.min(limit, entries.size())), entries.size() <= limit);
  }

  /// The entry after which the next page begins; absent on the last page.
  public Optional<E> next() {
    return last ? Optional.empty() : Optional.of(entries.getLast());
  }

  /// Returns a page with the mapped entries.
  public <T> Page<T> map(Function<E, T> mapping) {
    return new Page<>(entries.stream().map(mapping).toList(), last);
  }

  /// Collects the entries of a page. Not thread-safe.
  public static final class Filler<E> {
    private final List<E> entries = new ArrayList<>();
    private final int limit;
    private long bytes;

    public Filler() {
      this(Limits.PAGE_ENTRIES);
    }

    /// @param limit the most entries of the page; never more than [Limits#PAGE_ENTRIES]
    public Filler(int limit) {
      this.limit = Math.clamp(limit, 1, Limits.PAGE_ENTRIES);
    }

    /// Adds an entry, unless the page is full.
    ///
    /// @param sizeBytes the approximate size of the entry in a message
    /// @return whether it was added
    public boolean add(E entry, long sizeBytes) {
      if (!entries.isEmpty()
          && (entries.size() == limit || bytes + sizeBytes > Limits.PAGE_BYTES)) {
        return false;
      }
      entries.add(entry);
      bytes += sizeBytes;
      return true;
    }

    /// Returns the page, marked as having more entries after it. Call this after `add` has returned
    /// false.
    public Page<E> full() {
      return new Page<>(entries, false);
    }

    /// Returns the page, marked as the last one. Call this after all entries have been added.
    public Page<E> last() {
      return new Page<>(entries, true);
    }
  }
}
