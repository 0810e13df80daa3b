package dev.millrace.console.files;

import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Url;

/// Where a page of a listing begins.
///
/// @param after the preceding key if the listing is in catalog order, or else an empty string
/// @param skipped the number of preceding entries if the listing is sorted, or else 0
public record ListingCursor(String after, long skipped) {
  public static final ListingCursor FIRST = new ListingCursor("", 0);

  static ListingCursor of(Form query) {
    return new ListingCursor(query.text("after"), query.number("skip").orElse(0L));
  }

  static ListingCursor afterKey(String key) {
    return new ListingCursor(key, 0);
  }

  /// Returns the start of the page that contains the entry with this index, in a sorted listing.
  public static ListingCursor ofRow(long index) {
    return new ListingCursor("", index / Listing.PAGE_ENTRIES * Listing.PAGE_ENTRIES);
  }

  public boolean first() {
    return equals(FIRST);
  }

  String addTo(String url) {
    return Url.of(url, "after", after, "skip", skipped == 0 ? "" : skipped);
  }
}
