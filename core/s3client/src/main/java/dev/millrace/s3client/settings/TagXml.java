package dev.millrace.s3client.settings;

import dev.millrace.client.BucketRules;
import dev.millrace.s3client.protocol.S3Error;
import dev.millrace.s3client.protocol.XmlElement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Parses the XML of S3 tags, and checks tags against S3's limits.
public final class TagXml {
  private static final int KEY_CHARS = 128;
  private static final int VALUE_CHARS = 256;

  private TagXml() {}

  public static List<BucketRules.Tag> read(XmlElement parent) {
    return parent.all("Tag").stream()
        .map(tag -> new BucketRules.Tag(tag.required("Key").text(), tag.required("Value").text()))
        .toList();
  }

  /// Validates the tags, and returns their values by key.
  public static Map<String, String> check(List<BucketRules.Tag> tags, int maxTags) {
    Map<String, String> map = new HashMap<>();
    for (BucketRules.Tag tag : tags) {
      if (tag.key().isEmpty()
          || tag.key().length() > KEY_CHARS
          || tag.value().length() > VALUE_CHARS
          || map.put(tag.key(), tag.value()) != null
          || map.size() > maxTags) {
        throw S3Error.INVALID_TAG.exception(
            "At most %s tags are allowed, with different keys of 1 to 128 characters, and values of up to 256"
                .formatted(maxTags));
      }
    }
    return map;
  }
}
