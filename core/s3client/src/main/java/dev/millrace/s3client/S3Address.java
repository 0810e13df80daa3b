package dev.millrace.s3client;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Url;
import dev.millrace.s3client.protocol.S3Exception;
import dev.millrace.s3client.protocol.UriCoding;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A location on an S3 server: `http[s]://HOST[:PORT][/BUCKET[/PREFIX]]`.
///
/// @param server the server's URL, without a path
/// @param bucket empty for all buckets
public record S3Address(Url server, Optional<String> bucket, String prefix) {
  /// The name of a backup target's setting that makes Millrace read the target as it was at an
  /// earlier time. Its value is that time, in milliseconds.
  public static final String AS_OF = "as-of";

  private static final Pattern PATH = Pattern.compile("(?:/(?:([^/?#]+)(?:/([^?#]*))?)?)?");

  /// Reads a URL. It fails with INVALID_ARGUMENT when the text has another form.
  public static S3Address parse(String text) {
    Url url = Url.parse(text).orElseThrow(() -> invalid(text));
    Matcher parts = PATH.matcher(url.rest());
    if (!parts.matches()) {
      throw invalid(text);
    }
    try {
      return new S3Address(
          new Url(url.scheme(), url.host(), url.port(), ""),
          Optional.ofNullable(parts.group(1)),
          parts.group(2) == null ? "" : UriCoding.decode(parts.group(2)));
    } catch (S3Exception _) {
      throw invalid(text);
    }
  }

  /// Returns the canonical form of the URL, treating the prefix as a folder.
  public String asFolder() {
    return (server.origin() + "/" + bucket.orElse("") + "/" + UriCoding.encodePath(prefix))
        .replaceFirst("/+$", "");
  }

  private static MillraceException invalid(String text) {
    return MillraceException.invalid(
        text.contains("@")
            ? "URL: it must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
            : "URL '%s': not the address of an S3 server: use http[s]://HOST[:PORT][/BUCKET[/PREFIX]], and percent-encode %%, ? and #"
                .formatted(Text.printable(text)));
  }
}
