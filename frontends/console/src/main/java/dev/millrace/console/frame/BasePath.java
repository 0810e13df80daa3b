package dev.millrace.console.frame;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Adds a reverse proxy's path prefix to the URLs in a rendered page, so that templates don't have
/// to know about it. Pure.
final class BasePath {
  /// The attributes that contain a URL.
  static final Set<String> ATTRIBUTES =
      Set.of(
          "href",
          "src",
          "action",
          "formaction",
          "hx-get",
          "hx-post",
          "data-live",
          "data-url",
          "data-download",
          "data-chart",
          "data-beats",
          "data-early");

  // Matches an opening tag. A regular expression is enough, because templates escape `<` in users'
  // text, and also quotes within an attribute.
  private static final Pattern TAG = Pattern.compile("<[a-z](?:[^>\"']++|\"[^\"]*+\"|'[^']*+')*+>");

  // Matches an attribute. Group 1 is its name. Group 2 is the leading slash of its value, and is
  // present only for an absolute path such as `/files`, not for `//host/files`.
  private static final Pattern ATTRIBUTE = Pattern.compile("([\\w-]++)=\"(/(?!/))?[^\"]*+\"");

  private BasePath() {}

  /// Returns `html` with the prefix added to each URL that is an absolute path.
  ///
  /// @param root the prefix, which replaces the leading slash of each such path
  static String addTo(String html, String root) {
    if (root.equals("/")) {
      return html;
    }
    var rewritten = new StringBuilder();
    int copiedUpTo = 0;
    Matcher attribute = ATTRIBUTE.matcher(html);
    for (Matcher tag = TAG.matcher(html); tag.find(); ) {
      attribute.region(tag.start(), tag.end());
      while (attribute.find()) {
        if (attribute.group(2) != null && ATTRIBUTES.contains(attribute.group(1))) {
          rewritten.append(html, copiedUpTo, attribute.start(2)).append(root);
          copiedUpTo = attribute.end(2);
        }
      }
    }
    return rewritten.append(html, copiedUpTo, html.length()).toString();
  }
}
