package dev.millrace.client.s3;

import dev.millrace.model.catalog.FeedEntry;
import java.util.List;
import java.util.stream.Stream;

/// Selects the events of a bucket.
///
/// @param events names such as `s3:ObjectCreated:Put`, in which `*` stands for any text
public record EventFilter(List<String> events, String prefix, String suffix) {
  public EventFilter {
    events = List.copyOf(events);
  }

  /// The name that S3 has for a change.
  public static String name(FeedEntry.Type type) {
    return switch (type) {
      case CREATED -> "s3:ObjectCreated:Put";
      case POSTED -> "s3:ObjectCreated:Post";
      case COPIED -> "s3:ObjectCreated:Copy";
      case CREATED_FROM_PARTS -> "s3:ObjectCreated:CompleteMultipartUpload";
      case DELETE_MARKER_CREATED -> "s3:ObjectRemoved:DeleteMarkerCreated";
      case REMOVED -> "s3:ObjectRemoved:Delete";
    };
  }

  /// Whether an event name pattern matches any event that Millrace sends.
  public static boolean isSent(String event) {
    return Stream.of(FeedEntry.Type.values()).anyMatch(type -> Wildcards.match(event, name(type)));
  }

  public boolean selects(FeedEntry entry) {
    String key = entry.key().value();
    return key.startsWith(prefix)
        && key.endsWith(suffix)
        && events.stream().anyMatch(event -> Wildcards.match(event, name(entry.type())));
  }
}
