package dev.millrace.console.files;

import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Url;

/// Where a page of a listing begins.
///
/// @param after the preceding key if the listing is in catalog order, or else an empty string
/// @param skipped the number of preceding entries if the listing is sorted, or else 0
public record Position(String after, long skipped) {
  public static final Position FIRST = new Position("", 0);

  static Position of(Form query) {
    return new Position(query.text("after"), query.number("skip").orElse(0L));
  }

  static Position afterKey(String key) {
    return new Position(key, 0);
  }

  /// The page of a sorted listing that has the entry with this index.
  public static Position ofRow(long index) {
    return new Position("", index / Listing.PAGE_ENTRIES * Listing.PAGE_ENTRIES);
  }

  public boolean first() {
    return equals(FIRST);
  }

  String addTo(String url) {
    return Url.of(url, "after", after, "skip", skipped == 0 ? "" : skipped);
  }
}
