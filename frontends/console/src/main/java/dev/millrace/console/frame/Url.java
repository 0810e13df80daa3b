package dev.millrace.console.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Check;
import java.net.URLEncoder;

/// Builds the URLs of console pages.
public final class Url {
  private Url() {}

  /// Appends query parameters to a path. Parameters with an empty value are omitted.
  ///
  /// @param parameters alternating names and values
  public static String of(String path, Object... parameters) {
    Check.that(parameters.length % 2 == 0, "a parameter of %s has no value", path);
    StringBuilder url = new StringBuilder(path);
    char separator = path.contains("?") ? '&' : '?';
    for (int i = 0; i < parameters.length; i += 2) {
      String value = parameters[i + 1].toString();
      if (!value.isEmpty()) {
        url.append(separator).append(parameters[i]).append('=');
        url.append(encode(value).replace("%2F", "/"));
        separator = '&';
      }
    }
    return url.toString();
  }

  /// Percent-encodes a path segment or a value.
  public static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /// Returns `url` if it is a path within this console, or else `/`, so that a redirect can't lead
  /// to another site.
  public static String local(String url) {
    return url.matches("/(?![/\\\\])[!-~]*") ? url : "/";
  }
}
