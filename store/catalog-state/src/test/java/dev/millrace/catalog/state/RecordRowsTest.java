package dev.millrace.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.StoredRecord;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Listing records while an entry of the log is being applied.
final class RecordRowsTest {
  private final Overlay tables = new Overlay(new MemoryTables());

  private void put(String kind, String key) {
    RecordRows.writeWithoutRevision(tables, kind, key, Optional.of(new byte[1]));
  }

  private List<String> keys(String prefix, Optional<String> after) {
    var list = new CatalogQuery.ListRecords("link", prefix, after, 10);
    return RecordRows.page(tables, list).entries().stream().map(StoredRecord::key).toList();
  }

  @Test
  void aPageHasTheUnwrittenRecordsBetweenItsCursorAndTheEndOfItsPrefix() {
    List.of("a", "b/", "b/1", "b/2", "c").forEach(key -> put("link", key));

    assertThat(keys("b/", Optional.empty())).containsExactly("b/", "b/1", "b/2");
    assertThat(keys("b/", Optional.of(""))).containsExactly("b/", "b/1", "b/2");
    assertThat(keys("b/", Optional.of("b/1"))).containsExactly("b/2");
    assertThat(keys("b/", Optional.of("bz"))).isEmpty();
  }

  /// A folder rename lists the links of each file, after it has changed a row for each file.
  @Test
  void aPageDoesNotCopyTheOtherChangesOfTheEntry() {
    int others = 20_000;
    for (int i = 0; i < others; i++) {
      put("before", "" + i);
    }
    put("link", "a");
    var _ = keys("a", Optional.empty()); // Loads the classes.
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    List<String> found = keys("a", Optional.empty());
    long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(found).containsExactly("a");
    assertThat(allocatedBytes).isLessThan(4L * others);
  }
}
