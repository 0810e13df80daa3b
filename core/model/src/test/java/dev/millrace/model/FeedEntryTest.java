package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.base.Id128;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.FeedEntry;
import dev.millrace.model.catalog.FeedOrigin;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FeedEntryTest {
  @Test
  void anOriginTravelsInARecordThatDoesNotStay() {
    FeedOrigin origin = FeedOrigin.NONE.by("anna", "::1").as(FeedEntry.Type.POSTED);
    var command = new CatalogCommand.IndexJobs();
    var logged =
        new CatalogCommand.WithRecords<>(
            List.of(
                RecordChange.put(
                    "feed-origin", "", Bytes.copyOf("POSTED\n::1\nanna".getBytes(UTF_8))),
                RecordChange.delete("feed-origin", "")),
            command);

    assertThat(origin.attachTo(command)).isEqualTo(logged);
    assertThat(FeedOrigin.of(logged)).isEqualTo(origin);
  }

  @Test
  void theStoredLayoutStaysTheSame() {
    var entry =
        new FeedEntry(
            26,
            FeedEntry.Type.REMOVED,
            5,
            new ObjectKey("a"),
            new VersionId(new Id128(6, 7)),
            true,
            8,
            "e",
            9,
            "p",
            "h");
    byte[] stored =
        HexFormat.of()
            .parseHex(
                ("03 0000000000000005 000161 00000000000000060000000000000007 01 0000000000000008 000165"
                        + "0000000000000009 000170 000168")
                    .replace(" ", ""));
    String key = "lab/000000000000001a";

    assertThat(entry.encode()).isEqualTo(stored);
    assertThat(FeedEntry.recordKey(new BucketName("lab"), 26)).isEqualTo(key);
    assertThat(FeedEntry.decode(new StoredRecord(FeedEntry.KIND, key, 1, Bytes.copyOf(stored))))
        .contains(entry);
  }
}
