package dev.millrace.console.files;

import dev.millrace.client.Files;
import dev.millrace.console.frame.Form;
import java.util.List;

/// The listing options in the URL of a folder's page.
///
/// @param deleted whether to list deleted files
public record ListQuery(boolean deleted, Order order, ListingCursor cursor) {
  static ListQuery of(Form query) {

    return new ListQuery(
        query.checked("deleted"), Order.parse(query.text("sort")), ListingCursor.of(query));
  }

  Listing read(Files files, Folder folder) {
    if (deleted) {
      return Listing.deleted(files, folder, cursor.after());
    }
    return Listing.of(files, folder, order, cursor);
  }

  /// Returns a listing's folders with their sizes. They are sorted by size or time only if this
  /// page contains all of them and has fully counted them.
  List<FolderSize> sizes(Files files, Listing listing) {
    if (deleted) {
      return listing.folders().stream().map(FolderSize::uncounted).toList();
    }
    List<FolderSize> sizes = FolderSize.of(files, listing.folders());
    return foldersAreSorted(listing, sizes)
        ? order.sort(
            sizes, it -> new Order.Key(it.folder().name(), it.sizeBytes(), it.changedMillis()))
        : sizes;
  }

  /// Returns whether the folders on a page are in the requested order. That requires a listing that
  /// is itself in that order, which a very large folder's may not be. Sorting by size or time also
  /// requires that this is the first page, that it has all the folders, and that each of them has
  /// been fully counted.
  public boolean foldersAreSorted(Listing listing, List<FolderSize> sizes) {
    boolean allSizesKnown =
        cursor.first()
            && sizes.size() < Listing.PAGE_ENTRIES
            && sizes.stream().allMatch(FolderSize::complete);
    return listing.sorted()
        && (allSizesKnown || sizes.isEmpty() || order.column() == Order.Column.NAME);
  }
}
