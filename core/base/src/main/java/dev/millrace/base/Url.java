package dev.millrace.base;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A server URL as entered by a user. Unlike [URI], it accepts host names that contain `_`, as
/// those of containers often do. It never contains a user name or password.
///
/// @param scheme in lower case
/// @param host as written, except that an IPv6 address has no brackets
/// @param port the explicit port, or else the scheme's default
/// @param rest the path, query and fragment as written, which may contain a secret
public record Url(String scheme, String host, int port, String rest) {
  private static final Map<String, Integer> DEFAULT_PORTS =
      Map.of("http", 80, "https", 443, "ldap", 389, "ldaps", 636);
  private static final int MAX_PORT = 65_535;

  /// The groups are the scheme, an IPv6 address without its brackets, any other host, the port, and
  /// the rest.
  private static final Pattern FORM =
      Pattern.compile(
          "([A-Za-z]+)://(?:\\[([^\\]]*:[^\\]]*)]|(\\w[\\w.-]{0,253}))(?::(\\d{1,5})?)?([/?#].*)?");

  /// Parses an `http` or `https` URL. Returns empty for any other text.
  public static Optional<Url> parse(String text) {
    return parse(text, "http");
  }

  /// Parses a URL with this scheme or its TLS variant, which ends in `s`.
  ///
  /// @param plainScheme `http` or `ldap`
  public static Optional<Url> parse(String text, String plainScheme) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String scheme = parts.group(1).toLowerCase(Locale.ROOT);
    boolean isNotIpv6 = parts.group(2) == null;
    var url =
        new Url(
            scheme,
            parts.group(isNotIpv6 ? 3 : 2),
            parts.group(4) == null
                ? DEFAULT_PORTS.getOrDefault(scheme, 0)
                : Integer.parseInt(parts.group(4)),
            parts.group(5) == null ? "" : parts.group(5));
    boolean valid =
        scheme.matches(plainScheme + "s?")
            && url.port > 0
            && url.port <= MAX_PORT
            && (isNotIpv6 ? !url.host.contains("..") : url.hasStandardHost());
    return valid ? Optional.of(url) : Optional.empty();
  }

  /// Converts a [URI], whose scheme must be `http` or `https`.
  ///
  /// @throws MillraceException INVALID_ARGUMENT. The message doesn't quote the URL
  public static Url of(URI url) {
    return parse(url.toString())
        .orElseThrow(() ->
            MillraceException.invalid("address: not of the form http://host:port: correct it"));
  }

  /// Whether the scheme has TLS.
  public boolean secure() {
    return scheme.endsWith("s");
  }

  /// Whether the URL names only a server, with at most a slash after it.
  public boolean isOrigin() {
    return rest.isEmpty() || rest.equals("/");
  }

  /// Whether `rest` is empty, or is a path that needs no percent-encoding and has no trailing
  /// slash. No segment may be empty or start with a dot, which rules out `..`.
  public boolean hasPlainPath() {
    return rest.matches("(/[\\w~-][\\w.~-]*+)*+");
  }

  /// The scheme and host, plus the port unless it is the default.
  public String origin() {
    return scheme
        + "://"
        + (host.contains(":") ? "[" + host + "]" : host)
        + (port == DEFAULT_PORTS.getOrDefault(scheme, 0) ? "" : ":" + port);
  }

  /// Returns the whole URL, or empty if `rest` contains a character that must be percent-encoded.
  public Optional<URI> uri() {
    try {
      return Optional.of(new URI(origin() + rest));
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  /// Whether the host is an IP address or a valid RFC 1123 name. Some libraries accept nothing
  /// else.
  public boolean hasStandardHost() {
    return new Url(scheme, host, port, "").uri().filter(it -> it.getHost() != null).isPresent();
  }

  /// Resolves the host name, and returns a copy that has the IP address instead.
  public Url withResolvedAddress() throws UnknownHostException {
    return new Url(scheme, InetAddress.getByName(host).getHostAddress(), port, rest);
  }

  /// Returns the URL without its path and query.
  @Override
  public String toString() {
    return origin();
  }
}
