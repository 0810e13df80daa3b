package dev.millrace.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.http.PercentCoding;
import java.util.Optional;

/// Builds an HTTP request target: the path and query. All characters except letters, digits and
/// `-._~` are percent-encoded (RFC 3986), so that every proxy and server interprets them in the
/// same way.
public final class Target {
  private final StringBuilder text;
  private boolean hasQuery;

  private Target(String root) {
    this.text = new StringBuilder(root);
  }

  public static Target of(String root) {
    return new Target(root);
  }

  public Target segment(String segment) {
    text.append('/');
    encode(segment);
    return this;
  }

  public Target with(String name, String value) {
    text.append(hasQuery ? '&' : '?').append(name).append('=');
    hasQuery = true;
    encode(value);
    return this;
  }

  public Target withOptional(String name, Optional<?> value) {
    return value.isPresent() ? with(name, value.get().toString()) : this;
  }

  private void encode(String value) {
    if (!UTF_8.newEncoder().canEncode(value)) {
      throw MillraceException.invalid(
          "'" + Text.printable(value) + "': not valid Unicode: correct it");
    }
    text.append(PercentCoding.encode(value));
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
