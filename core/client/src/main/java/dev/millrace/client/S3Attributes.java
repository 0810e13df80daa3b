package dev.millrace.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.Encryption;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectLock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The content headers and tags of a new version, which the S3 endpoint shows. Invalid ones are
/// INVALID_ARGUMENT.
///
/// @param headers of [#HEADERS]. Each character of a value is one byte, as in HTTP
public record S3Attributes(Map<String, String> headers, Map<String, String> tags) {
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
  private static final int MOST_TAGS = 10;
  private static final int TAG_KEY_CHARS = 128;
  private static final int TAG_VALUE_CHARS = 256;

  public S3Attributes {
    headers = Map.copyOf(headers);
    tags = Map.copyOf(tags);
    headers.forEach(S3Attributes::checkHeader);
    if (headers.values().stream().mapToInt(String::length).sum() > HEADER_BYTES) {
      throw invalid("content headers: more than 8 KiB: shorten them");
    }
    if (tags.size() > MOST_TAGS) {
      throw invalid("tags: more than " + MOST_TAGS + ": remove some");
    }
    tags.forEach(S3Attributes::checkTag);
  }

  private static void checkHeader(String name, String value) {
    if (!HEADERS.contains(name)) {
      throw invalid(
          "header '" + Text.printable(name) + "': not one of " + HEADERS + ": leave it out");
    }
    if (value.chars().anyMatch(c -> (c < ' ' && c != '\t') || c == 0x7f || c > 0xff)) {
      throw invalid("header " + name + ": HTTP can't carry its value: correct it");
    }
  }

  private static void checkTag(String key, String value) {
    if (key.isEmpty() || key.length() > TAG_KEY_CHARS || value.length() > TAG_VALUE_CHARS) {
      throw invalid(
          "tag '"
              + Text.printable(key)
              + "': a key has 1 to 128 characters, and a value up to 256: correct it");
    }
  }

  private static MillraceException invalid(String message) {
    return new MillraceException(ErrorCode.INVALID_ARGUMENT, message);
  }

  /// The details of a version that has only these.
  public ObjectDetails details() {
    return new ObjectDetails(
        headers, tags, Optional.empty(), List.of(), Encryption.NONE, ObjectLock.NONE, "");
  }
}
