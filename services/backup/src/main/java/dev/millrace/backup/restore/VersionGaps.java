package dev.millrace.backup.restore;

import dev.millrace.backup.format.PageReader;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.catalog.state.CatalogRow;
import dev.millrace.model.Bucket;
import dev.millrace.model.ObjectVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Tracks where a damaged backup snapshot has lost catalog rows that describe file versions, so
/// that the user can be told which files are affected. A version's name is stored in its row, so a
/// gap can be described only by the rows before and after it. Not thread-safe.
final class VersionGaps {

  /// A run of lost rows, between two that were read.
  private record Gap(Optional<CatalogRow> before, Optional<CatalogRow> after) {

    /// Returns whether one of the lost rows may have this prefix.
    boolean mayConcern(Bucket bucket, String prefix) {
      return before.map(row -> row.compareToPrefix(bucket, prefix) <= 0).orElse(true)
          && after.map(row -> row.compareToPrefix(bucket, prefix) >= 0).orElse(true);
    }
  }

  private static final int MAX_LISTED_GAPS = 20;
  private static final int MAX_GAPS = 1000;

  private final LongFunction<Bucket> buckets;
  private final List<Gap> gaps = new ArrayList<>();
  private Optional<CatalogRow> last = Optional.empty();
  private boolean inGap;

  VersionGaps(LongFunction<Bucket> buckets) {
    this.buckets = buckets;
  }

  /// Examines the next page of rows for gaps. `page.gaps()` contains `i` if rows were lost just
  /// before row `i`, and `rows.size()` if rows were lost at the end of the page.
  void examine(PageReader.Rows page) {
    List<CatalogRow> rows = page.rows();
    for (int i = 0; i < rows.size(); i++) {
      inGap |= page.gaps().contains(i);
      closeGap(Optional.of(rows.get(i)));
    }
    inGap |= page.gaps().contains(rows.size());
  }

  /// Moves on to the next readable row, and records a gap if rows were lost just before it.
  ///
  /// @param next the row, or empty if there are no more rows
  private void closeGap(Optional<CatalogRow> next) {
    if (inGap) {
      // Once the limit is reached, extend the last gap instead of adding another.
      Optional<CatalogRow> before = gaps.size() == MAX_GAPS ? gaps.removeLast().before : last;
      gaps.add(new Gap(before, next));
    }
    inGap = false;
    last = next;
  }

  /// Describes the gaps in the pages examined so far, or returns empty if there are none.
  Optional<String> describe() {
    return describe(_ -> true, _ -> true);
  }

  /// Fails with `CORRUPT_DATA` if a version with this prefix may be missing from the examined
  /// pages.
  ///
  /// @param unread a backup file that couldn't be read, if any, to mention in the message
  void requireNoGaps(Bucket bucket, String prefix, Optional<String> unread) {
    Optional<String> where =
        describe(gap -> gap.mayConcern(bucket, prefix), row -> row.bucketId() == bucket.id());
    if (where.isPresent()) {
      throw new MillraceException(
          ErrorCode.CORRUPT_DATA,
          "%s the versions %s, but all other files were restored: %stry another snapshot or target"
              .formatted(
                  unread.isPresent() ? "backup: it can't read" : "backup: it has lost",
                  where.get(),
                  unread
                      .map(file -> "check " + file + " on the disk or network share, or ")
                      .orElse("")));
    }
  }

  /// Describes the gaps that `which` selects, or returns empty if there are none.
  ///
  /// @param canBeNamed tests whether the row next to a gap may appear in the text. If not, "the
  ///   beginning" or "the end" takes its place
  private Optional<String> describe(Predicate<Gap> which, Predicate<CatalogRow> canBeNamed) {
    closeGap(Optional.empty());
    List<String> places =
        gaps.stream()
            .filter(which)
            .map(gap ->
                "between %s and %s"
                    .formatted(
                        gap.before.filter(canBeNamed).map(this::name).orElse("the beginning"),
                        gap.after.filter(canBeNamed).map(this::name).orElse("the end")))
            .toList();
    return places.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", ", places.subList(0, Math.min(MAX_LISTED_GAPS, places.size())))
                + (places.size() > MAX_LISTED_GAPS ? ", and in other places" : ""));
  }

  private String name(CatalogRow row) {
    ObjectVersion version = row.version(buckets.apply(row.bucketId()).name());
    return "'" + Text.printable(version.bucket() + "/" + version.key()) + "'";
  }
}
