package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Splits a backup snapshot's list of blob ids into *pages*, which are themselves stored as blobs.
/// A page ends after any id that is divisible by 1,024, or when it is full. Because the boundaries
/// depend on the ids and not on their positions, a change in one part of a list leaves the other
/// pages unchanged, and later snapshots can share them. Not thread-safe.
public final class PageWriter {

  private static final int AVERAGE_IDS_PER_PAGE = 1024;
  private static final int MAX_IDS = 2048;

  private final Function<byte[], Id128> store;
  private final ByteBuffer page = ByteBuffer.allocate(MAX_IDS * Ids.BYTES);
  private final List<String> pages = new ArrayList<>();

  /// Starts a list.
  ///
  /// @param store stores a page and returns its id
  public PageWriter(Function<byte[], Id128> store) {
    this.store = store;
  }

  public void add(Id128 id) {
    Ids.put(page, id);
    if (id.low() % AVERAGE_IDS_PER_PAGE == 0 || !page.hasRemaining()) {
      endPage();
    }
  }

  private void endPage() {
    if (page.position() > 0) {
      pages.add(store.apply(Arrays.copyOf(page.array(), page.position())).toString());
      page.clear();
    }
  }

  /// Ends the list, and returns the ids of its pages.
  public List<String> finish() {
    endPage();
    return List.copyOf(pages);
  }
}
