package dev.millrace.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Bytes;
import dev.millrace.catalog.CatalogBackup.Entry;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogCopyTest {
  @Test
  void aCopyMayEndOnlyBetweenEntries() throws IOException {
    Bytes body = Bytes.copyOf(new byte[] {1, 2, 3});
    List<Entry> entries = List.of(new Entry(7, 100, body), new Entry(8, 200, body));
    byte[] copy = LogCopy.encode(entries);
    int entryBytes = copy.length / entries.size();
    for (int length = 0; length <= copy.length; length++) {
      var truncated = new ByteArrayInputStream(copy, 0, length);
      if (length % entryBytes == 0) {
        assertThat(LogCopy.decode(truncated)).isEqualTo(entries.subList(0, length / entryBytes));
      } else {
        assertThatThrownBy(() -> LogCopy.decode(truncated)).isInstanceOf(EOFException.class);
      }
    }
  }
}
