package dev.millrace.catalog.state;

import dev.millrace.wire.catalog.ValueCodec;

/// Reads and checks the feature format (the version of the stored data) that a catalog's tables
/// were written in.
public final class StoredFormat {
  private StoredFormat() {}

  /// Returns the highest format of any log entry applied to the tables, or 0 if none is recorded.
  public static int of(CatalogView view) {
    return Math.toIntExact(new Rows(view).counterValue(Rows.Counter.FORMAT));
  }

  /// Rejects tables that a newer release has written.
  ///
  /// @throws dev.millrace.base.MillraceException HOME_VERSION if this release doesn't know their
  ///   format
  public static void requireSupported(CatalogView view) {
    int format = of(view);
    if (format > EntryCodec.FORMAT) {
      throw ValueCodec.newerReleaseError("its content of format " + format);
    }
  }
}
