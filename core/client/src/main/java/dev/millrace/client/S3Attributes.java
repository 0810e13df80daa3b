package dev.millrace.client;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.Text;
import dev.millrace.model.Encryption;
import dev.millrace.model.ImportOrder;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.PartsDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A new version's content headers and tags, which the S3 endpoint returns. The constructor rejects
/// invalid values with INVALID_ARGUMENT.
///
/// @param headers values for the names in [#HEADERS]. Each character represents one byte, as in
///   HTTP
/// @param imported attributes that are preserved from another server. Only administrators may set
///   them
public record S3Attributes(
    Map<String, String> headers, Map<String, String> tags, Optional<Imported> imported) {
  /// The attributes that a version keeps when it is imported from another S3 server.
  ///
  /// @param order the version's id and modification time on the source server, and the version that
  ///   it must follow here
  /// @param etag the multipart ETag, or absent to use the MD5 of the content
  /// @param partBytes the part sizes, if known, in which case the node verifies the ETag
  /// @param lock absent to use the bucket's default retention
  public record Imported(
      ImportOrder order, Optional<String> etag, List<Long> partBytes, Optional<ObjectLock> lock) {
    /// The maximum number of parts in a version.
    public static final int MOST_PARTS = 10_000;

    public Imported {
      partBytes = List.copyOf(partBytes);
      // An ETag must have the multipart form. Without an ETag, there must be no parts.
      if (!etag.map(PartsDigest::isEtag).orElse(partBytes.isEmpty())
          || partBytes.size() > MOST_PARTS
          || partBytes.stream().anyMatch(size -> size <= 0)) {
        throw invalid("import: not the ETag and the parts of a multipart upload: correct them");
      }
    }
  }

  /// The headers that are stored with a version, and come back with it.
  public static final List<String> HEADERS =
      List.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          "content-type",
          "expires");

  public static final S3Attributes NONE = new S3Attributes(Map.of(), Map.of());

  private static final int HEADER_BYTES = 8192;
  private static final int MAX_TAGS = 10;
  private static final int TAG_KEY_CHARS = 128;
  private static final int TAG_VALUE_CHARS = 256;

  /// Creates the attributes of a version that is not imported.
  public S3Attributes(Map<String, String> headers, Map<String, String> tags) {
    this(headers, tags, Optional.empty());
  }

  public S3Attributes {
    headers = Map.copyOf(headers);
    tags = Map.copyOf(tags);
    headers.forEach(S3Attributes::checkHeader);
    if (headers.values().stream().mapToInt(String::length).sum() > HEADER_BYTES) {
      throw invalid("content headers: more than 8 KiB: shorten them");
    }
    if (tags.size() > MAX_TAGS) {
      throw invalid("tags: more than " + MAX_TAGS + ": remove some");
    }
    tags.forEach(S3Attributes::checkTag);
  }

  private static void checkHeader(String name, String value) {
    if (!HEADERS.contains(name)) {
      throw invalid("header '" + Text.printable(name) + "': not one of " + HEADERS + ": remove it");
    }
    if (value.chars().anyMatch(c -> (c < ' ' && c != '\t') || c == 0x7f || c > 0xff)) {
      throw invalid("header " + name + ": HTTP can't carry its value: correct it");
    }
  }

  private static void checkTag(String key, String value) {
    if (key.isEmpty() || key.length() > TAG_KEY_CHARS || value.length() > TAG_VALUE_CHARS) {
      throw invalid(
          "tag '%s': a key has 1 to 128 characters, and a value up to 256: correct it"
              .formatted(Text.printable(key)));
    }
  }

  /// The details of a version that has only these attributes.
  public ObjectDetails details() {
    List<ObjectDetails.Part> parts = new ArrayList<>();
    ObjectLock lock = ObjectLock.NONE;
    if (imported.isPresent()) {
      for (long size : imported.get().partBytes()) {
        parts.add(new ObjectDetails.Part(parts.size() + 1, size, ""));
      }
      lock = imported.get().lock().orElse(lock);
    }
    return new ObjectDetails(headers, tags, Optional.empty(), parts, Encryption.NONE, lock, "");
  }
}
