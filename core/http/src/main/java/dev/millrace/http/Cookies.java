package dev.millrace.http;

import dev.millrace.base.Check;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads and writes cookies (RFC 6265). Under HTTPS their names have the prefix `__Host-`, so that
/// neither a page without HTTPS nor another host of the domain can set them.
final class Cookies {
  private Cookies() {}

  /// Returns the value of a cookie. If the request has several different values for the name, the
  /// result is empty, because at most one of them was set by this server.
  static Optional<String> find(List<String> headers, String name, boolean secure) {
    String start = fullName(name, secure) + "=";
    List<String> values =
        headers.stream()
            .flatMap(header -> Arrays.stream(header.split(";", -1)))
            .map(String::strip)
            .filter(pair -> pair.startsWith(start) && pair.length() > start.length())
            .map(pair -> pair.substring(start.length()))
            .distinct()
            .toList();
    return values.size() == 1 ? Optional.of(values.getFirst()) : Optional.empty();
  }

  /// The value of a `Set-Cookie` header.
  static String header(String name, String value, Optional<Duration> lifetime, boolean secure) {
    Check.that(name.matches("[\\w.-]+"), "cookie name %s", name);
    Check.that(value.matches("[!-~&&[^\",;\\\\]]*"), "a character in the cookie %s", name);
    return fullName(name, secure)
        + "="
        + value
        + "; Path=/; HttpOnly; SameSite=Lax"
        + (secure ? "; Secure" : "")
        + lifetime.map(time -> "; Max-Age=" + time.toSeconds()).orElse("");
  }

  private static String fullName(String name, boolean secure) {
    return secure ? "__Host-" + name : name;
  }
}
