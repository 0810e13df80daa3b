package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Uploads.NewUpload;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the tus `Upload-Metadata` header, a comma-separated list of names with Base64 values.
final class UploadMetadata {
  private static final Pattern PAIR = Pattern.compile(" *([!-~]+)(?: ([A-Za-z0-9+/=]*))? *");

  private UploadMetadata() {}

  /// Returns the resumable upload that the header describes. Unknown names are ignored.
  ///
  /// @param cutoff the position in the catalog's commit order at which the console previewed the
  ///   upload. If present, the upload doesn't replace a file that was stored after that position
  static NewUpload read(String header, long lengthBytes, Optional<Long> cutoff) {
    Map<String, String> values = pairs(header);
    return new NewUpload(
        new BucketName(required(values, "bucket")),
        new ObjectKey(required(values, "key")),
        lengthBytes,
        text(values, "mtime").map(UploadMetadata::time),
        header,
        cutoff);
  }

  private static Map<String, String> pairs(String header) {
    Map<String, String> values = new HashMap<>();
    for (String pair : header.isBlank() ? new String[0] : header.split(",", -1)) {
      Matcher matcher = PAIR.matcher(pair);
      if (!matcher.matches()) {
        throw invalid("'" + Text.printable(pair) + "' is not a name and a value in base64");
      }
      if (values.put(matcher.group(1), Optional.ofNullable(matcher.group(2)).orElse("")) != null) {
        throw invalid("'" + Text.printable(matcher.group(1)) + "' is given twice");
      }
    }
    return values;
  }

  private static String required(Map<String, String> values, String name) {
    return text(values, name).orElseThrow(() -> invalid("'" + name + "' is missing"));
  }

  private static Optional<String> text(Map<String, String> values, String name) {
    String value = values.get(name);
    if (value == null) {
      return Optional.empty();
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(value));
      return Optional.of(UTF_8.newDecoder().decode(bytes).toString());
    } catch (IllegalArgumentException | CharacterCodingException e) {
      throw invalid("'" + name + "' is not UTF-8 in base64");
    }
  }

  private static Instant time(String text) {
    try {
      return text.matches("-?\\d{1,15}")
          ? Instant.ofEpochMilli(Long.parseLong(text))
          : Instant.parse(text);
    } catch (DateTimeException e) {
      throw invalid("'mtime' is neither milliseconds since 1970 nor like 2026-11-21T04:07:19Z");
    }
  }

  private static MillraceException invalid(String why) {
    return MillraceException.invalid(
        "header Upload-Metadata: " + why + ": send 'bucket BASE64,key BASE64'");
  }
}
