package dev.millrace.monitoring.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Text;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.client.s3.EventFilter;
import dev.millrace.model.BucketName;
import dev.millrace.model.Stored;
import dev.millrace.model.catalog.FeedEntry;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Formats an entry of a bucket's change feed as an S3 event, in either version 2.1 of the AWS
/// structure or MinIO's structure. The methods have no side effects.
final class EventJson {
  private static final Pattern FIRST_LETTER = Pattern.compile("(?<=^|-)[a-z]");

  private EventJson() {}

  /// Writes an event as AWS does, with the two fields that MinIO puts beside `Records`.
  static Bytes forWebhook(BucketName bucket, FeedEntry entry, String configurationId) {
    String name = EventFilter.name(entry.type());
    String key = URLEncoder.encode(entry.key().value(), UTF_8).replace("%2F", "/");
    return json(
        Map.of(
            "EventName",
            name,
            "Key",
            bucket + "/" + entry.key(),
            "Records",
            List.of(
                event(
                    entry,
                    name.substring("s3:".length()),
                    s3(bucket, entry, Map.of("key", key), configurationId)))));
  }

  /// Writes an event as MinIO does.
  ///
  /// @param stored the version that the change created, if it still exists
  static Bytes inMinioFormat(
      BucketName bucket, FeedEntry entry, String configurationId, Optional<Stored> stored) {
    String name = EventFilter.name(entry.type());
    Map<String, Object> object =
        new HashMap<>(Map.of("key", URLEncoder.encode(entry.key().value(), UTF_8)));
    stored.ifPresent(version -> {
      Map<String, String> metadata = new TreeMap<>(version.details().headers());
      metadata.putIfAbsent("content-type", "binary/octet-stream");
      version
          .metadata()
          .forEach((field, value) -> metadata.put(capitalized("x-amz-meta-" + field), value));
      object.put("contentType", metadata.get("content-type"));
      object.put("userMetadata", metadata);
    });
    Map<String, Object> event =
        new HashMap<>(event(entry, name, s3(bucket, entry, object, configurationId)));
    event.putAll(
        Map.of(
            "eventVersion",
            "2.0",
            "eventSource",
            "minio:s3",
            "source",
            Map.of("host", entry.address(), "port", "", "userAgent", "")));
    return json(
        Map.of("EventName", name, "Key", bucket + "/" + entry.key(), "Records", List.of(event)));
  }

  private static String capitalized(String header) {
    return FIRST_LETTER
        .matcher(header.toLowerCase(Locale.ROOT))
        .replaceAll(it -> it.group().toUpperCase(Locale.ROOT));
  }

  /// Writes an event for a client that is watching the bucket. MinIO clients expect the event name
  /// with its `s3:` prefix, and the key without URL encoding.
  static Bytes forWatch(BucketName bucket, FeedEntry entry) {
    return json(
        Map.of(
            "Records",
            List.of(
                event(
                    entry,
                    EventFilter.name(entry.type()),
                    s3(bucket, entry, Map.of("key", entry.key().value()), "watch")))));
  }

  static Bytes testEvent(long nowMillis) {
    return json(
        Map.of(
            "Service",
            "Millrace",
            "Event",
            "s3:TestEvent",
            "Time",
            time(nowMillis),
            "Records",
            List.of()));
  }

  private static Map<String, Object> event(FeedEntry entry, String name, Map<String, Object> s3) {
    return Map.of(
        "eventVersion",
        "2.1",
        "eventSource",
        "aws:s3",
        "awsRegion",
        "us-east-1",
        "eventTime",
        time(entry.timeMillis()),
        "eventName",
        name,
        "userIdentity",
        Map.of("principalId", entry.principal()),
        "requestParameters",
        Map.of("sourceIPAddress", entry.address()),
        "responseElements",
        Map.of("x-amz-request-id", "", "x-amz-id-2", ""),
        "s3",
        s3);
  }

  private static Map<String, Object> s3(
      BucketName bucket,
      FeedEntry entry,
      Map<String, Object> objectFields,
      String configurationId) {
    Map<String, Object> object = new LinkedHashMap<>(objectFields);
    if (!entry.type().deletes()) {
      object.put("size", entry.sizeBytes());
      object.put("eTag", entry.etag());
    }
    if (!entry.nullVersion()) {
      object.put("versionId", entry.version().toString());
    }
    object.put("sequencer", Text.hex(entry.position()).toUpperCase(Locale.ROOT));
    return Map.of(
        "s3SchemaVersion",
        "1.0",
        "configurationId",
        configurationId,
        "bucket",
        Map.of(
            "name",
            bucket.value(),
            "arn",
            "arn:aws:s3:::" + bucket,
            "ownerIdentity",
            Map.of("principalId", "")),
        "object",
        object);
  }

  private static String time(long millis) {
    return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
        .withZone(ZoneOffset.UTC)
        .format(Instant.ofEpochMilli(millis));
  }

  private static Bytes json(Map<String, Object> fields) {
    return Bytes.copyOf(RecordJson.bytes(fields));
  }
}
