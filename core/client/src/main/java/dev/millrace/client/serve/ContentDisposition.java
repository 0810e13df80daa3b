package dev.millrace.client.serve;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Pattern;

/// Builds `Content-Disposition` header values (RFC 6266). The values are printable ASCII, whatever
/// characters the file name has.
public final class ContentDisposition {
  /// The longest name of a file on common file systems.
  private static final int NAME_BYTES = 255;

  /// Matches path separators, line breaks, and the bidirectional controls that can disguise a file
  /// extension.
  private static final Pattern UNSAFE =
      Pattern.compile(
          "[/\\\\\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\u200e\\u200f\\u202a-\\u202e\\u2066-\\u2069]");

  /// Matches the characters that are kept out of the plain `filename` parameter: everything except
  /// printable ASCII, and also `"`, `%` and `;`.
  private static final Pattern NOT_PLAIN = Pattern.compile("[^ -~]|[\"%;]");

  private ContentDisposition() {}

  /// Returns a header value that makes a browser save the body under this name. A long name is
  /// shortened from the front.
  public static String attachment(String fileName) {
    return of("attachment", fileName);
  }

  /// Builds a header value. `filename` gets an ASCII approximation of the name. If that differs
  /// from the name, `filename*` is added with the percent-encoded name.
  ///
  /// @param type `attachment` or `inline`
  static String of(String type, String fileName) {
    String name = UNSAFE.matcher(fileName).replaceAll("_");
    while (name.getBytes(UTF_8).length > NAME_BYTES) {
      name = name.substring(name.offsetByCodePoints(0, 1));
    }
    if (name.isBlank() || name.equals(".") || name.equals("..")) {
      return type;
    }
    String plain = NOT_PLAIN.matcher(name).replaceAll("_");
    String field = type + "; filename=\"" + plain + '"';
    return plain.equals(name)
        ? field
        : field
            + "; filename*=UTF-8''"
            + URLEncoder.encode(name, UTF_8).replace("+", "%20").replace("*", "%2A");
  }
}
