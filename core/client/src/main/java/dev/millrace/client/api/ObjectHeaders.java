package dev.millrace.client.api;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.S3Attributes;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Converts a file version's properties to and from the HTTP response headers of a download.
public final class ObjectHeaders {
  private static final String SEQUENCE = "x-millrace-sequence";
  private static final String CREATED = "x-millrace-created-millis";
  private static final String SIZE = "x-millrace-size-bytes";

  /// The header with the id of the job that wrote the version.
  private static final String PRODUCER = "x-millrace-producer";

  /// The header that is present if the version was stored with fewer copies or shards than its
  /// bucket requires.
  private static final String SHORTFALL = "x-millrace-shortfall";

  /// The header that is present if the version was stored while versioning was off or suspended.
  private static final String NULL_VERSION = "x-millrace-null-version";

  private ObjectHeaders() {}

  /// Returns the headers that describe a version. They omit its bucket and key, which are in the
  /// request.
  public static Map<String, String> of(ObjectInfo object) {
    Map<String, String> fields = new HashMap<>();
    fields.put("ETag", '"' + object.etag() + '"');
    fields.put(ApiNames.VERSION, object.id().toString());
    fields.put(SEQUENCE, Long.toString(object.sequence()));
    fields.put(CREATED, Long.toString(object.createdMillis()));
    fields.put(SIZE, Long.toString(object.sizeBytes()));
    object.producer().ifPresent(job -> fields.put(PRODUCER, job.toString()));
    if (object.nullVersion()) {
      fields.put(NULL_VERSION, "true");
    }
    if (!object.metadata().isEmpty()) {
      fields.put(ApiNames.METADATA, metadata(object.metadata()));
    }
    if (!object.file().equals(FileAttributes.NONE)) {
      fields.put(ApiNames.FILE_ATTRIBUTES, file(object.file()));
    }
    object
        .shortfall()
        .ifPresent(shortfall -> fields.put(SHORTFALL, base64(VersionJson.of(shortfall))));
    return fields;
  }

  /// Reads a version's description from the response headers of a download of `ref`.
  ///
  /// @param fields the headers, with lower-case names
  /// @throws MillraceException UNAVAILABLE if they don't describe a version
  public static ObjectInfo read(ObjectRef ref, Map<String, String> fields) {
    try {
      String etag = fields.getOrDefault("etag", "");
      // The headers don't carry the S3 details or `origin`.
      return new ObjectInfo(
          ref.bucket(),
          ref.key(),
          VersionId.parse(fields.getOrDefault(ApiNames.VERSION, "")),
          Long.parseLong(fields.getOrDefault(SEQUENCE, "")),
          Long.parseLong(fields.getOrDefault(CREATED, "")),
          Long.parseLong(fields.getOrDefault(SIZE, "")),
          etag.substring(1, etag.length() - 1),
          json(fields, ApiNames.METADATA).map(JsonObject::asTextMap).orElse(Map.of()),
          Optional.ofNullable(fields.get(PRODUCER)).map(JobId::parse),
          json(fields, ApiNames.FILE_ATTRIBUTES).map(FileJson::read).orElse(FileAttributes.NONE),
          json(fields, SHORTFALL).map(VersionJson::shortfall),
          ObjectDetails.NONE,
          fields.containsKey(NULL_VERSION),
          Optional.empty());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | MillraceException e) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE,
          "node: its response doesn't include the object's version: use the same Millrace version for the client and the node",
          e);
    }
  }

  private static Optional<JsonObject> json(Map<String, String> fields, String name) {
    return Optional.ofNullable(fields.get(name))
        .map(text -> JsonObject.parse(Base64.getDecoder().decode(text)));
  }

  /// Encodes the value of [ApiNames#METADATA].
  public static String metadata(Map<String, String> metadata) {
    return base64(new JsonObject().withTextMap("metadata", metadata).object("metadata"));
  }

  /// Encodes the value of [ApiNames#FILE_ATTRIBUTES].
  public static String file(FileAttributes file) {
    return base64(FileJson.of(file));
  }

  /// Encodes the value of [ApiNames#S3_ATTRIBUTES].
  public static String s3(S3Attributes s3) {
    JsonObject json =
        new JsonObject().withTextMap("headers", s3.headers()).withTextMap("tags", s3.tags());
    return base64(s3.imported().map(it -> json.with("imported", ImportJson.of(it))).orElse(json));
  }

  private static String base64(JsonObject json) {
    return Base64.getEncoder().encodeToString(json.bytes());
  }
}
