package dev.millrace.http.client;

import dev.millrace.base.MillraceException;
import java.util.LinkedHashMap;
import java.util.Map;

/// An HTTP request without its body. The constructor fails with INVALID_ARGUMENT for text that
/// would change the structure of the request, such as a line break in a header value.
public record Call(String method, String target, Map<String, String> headers) {
  public Call {
    requireWord("method", method, " \t");
    requireWord("target", target, " \t");
    for (Map.Entry<String, String> header : headers.entrySet()) {
      requireWord("header name", header.getKey(), " \t:");
      if (hasControlOrSeparator("", header.getValue())) {
        // The value may be a secret, so the message leaves it out.
        throw MillraceException.invalid(
            "HTTP header %s: its value contains a line break or another control character: remove it"
                .formatted(header.getKey()));
      }
    }
  }

  private static void requireWord(String what, String text, String separators) {
    if (text.isEmpty() || hasControlOrSeparator(separators, text)) {
      throw MillraceException.invalid(
          "HTTP %s: it is empty, or contains a separator or a control character: remove or encode that character"
              .formatted(what));
    }
  }

  private static boolean hasControlOrSeparator(String separators, String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < ' ' && c != '\t') || separators.indexOf(c) >= 0) {
        return true;
      }
    }
    return false;
  }

  public static Call of(String method, Target target) {
    return new Call(method, target.toString(), Map.of());
  }

  public Call with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new Call(method, target, more);
  }

  /// Returns this request with `basePath` in front of its target, for a server that a reverse proxy
  /// exposes under that path.
  public Call withBasePath(String basePath) {
    return new Call(method, basePath + target, headers);
  }

  /// Whether the request can be sent again when its outcome is unknown.
  public boolean repeatable() {
    return method.equals("GET");
  }
}
