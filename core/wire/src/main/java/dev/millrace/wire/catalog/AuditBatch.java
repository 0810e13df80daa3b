package dev.millrace.wire.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Text;
import dev.millrace.model.JobOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The stored form of new audit log entries: a general record that holds a batch of them as JSON.
/// Gateways write such records, and so does the catalog for the changes that jobs make. All masters
/// must store the same bytes, so the JSON is written here rather than by a library.
public final class AuditBatch {
  public static final String KIND = "audit";

  /// The number of characters at which a batch is full, so that it fits into one catalog record. A
  /// character takes at most six bytes in JSON.
  private static final int BATCH_CHARS = 8_000;

  /// The overhead of an entry's field names, time and count, expressed as a number of characters
  /// for comparison with `BATCH_CHARS`.
  private static final int ENTRY_CHARS = 32;

  /// One entry of the log.
  ///
  /// @param timeMillis when the event first happened
  /// @param address the client's network address, or empty
  /// @param count how often the event happened
  public record Entry(long timeMillis, String user, String address, AuditEvent event, int count) {}

  private AuditBatch() {}

  /// Divides entries into batches, keeping their order.
  public static List<List<Entry>> split(List<Entry> entries) {
    List<List<Entry>> batches = new ArrayList<>();
    int chars = BATCH_CHARS;
    for (Entry entry : entries) {
      if (chars >= BATCH_CHARS) {
        batches.add(new ArrayList<>());
        chars = 0;
      }
      batches.getLast().add(entry);
      chars += ENTRY_CHARS + entry.user.length() + entry.address.length() + entry.event.chars();
    }
    return batches;
  }

  /// The start of a batch's key, which makes later batches sort first. The writer appends 32
  /// hexadecimal digits that make the key unique.
  public static String keyPrefix(List<Entry> batch) {
    return keyPrefix(batch.stream().mapToLong(Entry::timeMillis).max().orElseThrow());
  }

  public static String keyPrefix(long newestMillis) {
    return Text.hex(Long.MAX_VALUE - Math.max(0, newestMillis));
  }

  /// The user that the log shows for a job. One without an owner used the home's own token.
  public static String userOf(Optional<JobOwner> owner) {
    return owner.map(JobOwner::name).orElse("(home)");
  }

  public static byte[] encode(List<Entry> batch) {
    return batch.stream()
        .map(AuditBatch::json)
        .collect(Collectors.joining(",", "{\"entries\":[", "]}"))
        .getBytes(UTF_8);
  }

  private static String json(Entry entry) {
    AuditEvent event = entry.event;
    var json = new StringBuilder("{\"timeMillis\":").append(entry.timeMillis);
    json.append(",\"user\":").append(quoted(entry.user));
    json.append(",\"address\":").append(quoted(entry.address));
    json.append(",\"action\":").append(quoted(event.action()));
    json.append(",\"subject\":").append(quoted(event.subject()));
    json.append(",\"count\":").append(entry.count);
    if (event.target().isPresent()) {
      json.append(",\"sources\":")
          .append(
              event.sources().stream()
                  .map(AuditBatch::quoted)
                  .collect(Collectors.joining(",", "[", "]")));
      json.append(",\"target\":").append(quoted(event.target().get()));
    }
    event.job().ifPresent(job -> json.append(",\"job\":").append(quoted(job.toString())));
    return json.append('}').toString();
  }

  private static String quoted(String text) {
    var json = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        json.append('\\').append(c);
      } else if (c < ' ') {
        json.append("\\u00").append(Text.hex(new byte[] {(byte) c}));
      } else {
        json.append(c);
      }
    }
    return json.append('"').toString();
  }
}
