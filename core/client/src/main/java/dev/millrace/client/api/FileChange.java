package dev.millrace.client.api;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import java.util.Optional;
import java.util.Set;

/// One entry of a `POST /file-changes` request. Each kind stands for the method of [Files] with the
/// same name, and the node executes it by calling that method, so the same rules apply to both.
public sealed interface FileChange {
  /// The maximum number of changes in one request.
  int MAX_PER_REQUEST = 128;

  /// The maximum size of a request's body.
  int MAX_REQUEST_BYTES = (int) (256 * ByteUnits.KIB);

  record Copy(ObjectRef source, BucketName bucket, ObjectKey key) implements FileChange {}

  record Move(ObjectRef source, BucketName bucket, ObjectKey key) implements FileChange {}

  record Delete(BucketName bucket, ObjectKey key, Optional<VersionId> current)
      implements FileChange {}

  record Destroy(ObjectRef source) implements FileChange {}

  record Restore(ObjectRef source, VersionId current) implements FileChange {}

  /// Makes the change, and returns the new version or delete marker as JSON. The result of
  /// [Destroy] is an empty object.
  default JsonObject applyTo(Files files) {
    return switch (this) {
      case Copy it -> VersionJson.of(files.copy(it.source(), it.bucket(), it.key()));
      case Move it -> VersionJson.of(files.move(it.source(), it.bucket(), it.key()));
      case Delete it -> VersionJson.of(files.delete(it.bucket(), it.key(), it.current()));
      case Restore it -> VersionJson.of(files.restore(it.source(), it.current()));
      case Destroy it -> {
        files.destroy(it.source());
        yield new JsonObject();
      }
    };
  }

  default JsonObject toJson() {
    return switch (this) {
      case Copy it -> withTarget(json("copy", it.source()), it.bucket(), it.key());
      case Move it -> withTarget(json("move", it.source()), it.bucket(), it.key());
      case Delete it ->
          withTarget(new JsonObject().with("action", "delete"), it.bucket(), it.key())
              .withOptional("current", it.current());
      case Destroy it -> json("destroy", it.source());
      case Restore it -> json("restore", it.source()).with("current", it.current().toString());
    };
  }

  private static JsonObject json(String action, ObjectRef source) {
    return new JsonObject().with("action", action).with("source", VersionJson.ref(source));
  }

  private static JsonObject withTarget(JsonObject json, BucketName bucket, ObjectKey key) {
    return json.with("bucket", bucket.value()).with("key", key.value());
  }

  /// Decodes a change. A field that its action doesn't use is refused, because it may be meant as a
  /// condition.
  static FileChange fromJson(JsonObject json) {
    String action = json.text("action");
    return switch (action) {
      case "copy", "move" -> {
        json.allow(Set.of("action", "source", "bucket", "key"));
        yield action.equals("copy")
            ? new Copy(source(json), bucket(json), key(json))
            : new Move(source(json), bucket(json), key(json));
      }
      case "delete" -> {
        json.allow(Set.of("action", "bucket", "key", "current"));
        yield new Delete(bucket(json), key(json), json.optionalParsed("current", VersionId::parse));
      }
      case "destroy" -> new Destroy(sourceVersion(json.allow(Set.of("action", "source"))));
      case "restore" -> {
        json.allow(Set.of("action", "source", "current"));
        yield new Restore(sourceVersion(json), json.parsed("current", VersionId::parse));
      }
      default ->
          throw MillraceException.invalid(
              "action '%s': it is unknown: use copy, move, delete, destroy or restore"
                  .formatted(Text.printable(action)));
    };
  }

  private static ObjectRef source(JsonObject json) {
    return VersionJson.ref(json.object("source"));
  }

  private static ObjectRef sourceVersion(JsonObject json) {
    ObjectRef source = source(json);
    if (source.version().isEmpty()) {
      throw MillraceException.invalid(
          json.text("action") + ": the source has no version: specify one");
    }
    return source;
  }

  private static BucketName bucket(JsonObject json) {
    return new BucketName(json.text("bucket"));
  }

  private static ObjectKey key(JsonObject json) {
    return new ObjectKey(json.text("key"));
  }
}
