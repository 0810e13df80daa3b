package dev.millrace.model.image;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of an image in a registry, normalised as Docker does it. For example, `debian` means
/// `docker.io/library/debian:latest`. A parsed reference has a tag, a digest or both.
///
/// @param repository includes the registry's host
public record ImageReference(String repository, Optional<String> tag, Optional<String> digest) {
  /// The optional prefix that marks a word as a reference.
  public static final String SCHEME = "docker://";

  private static final String DEFAULT_REGISTRY = "docker.io";
  private static final int MAX_REPOSITORY_CHARS = 255;

  /// Splits `NAME[:TAG][@DIGEST]` into its three groups. The name includes the registry, if there
  /// is one.
  private static final Pattern PARTS =
      Pattern.compile("([^@]{1,255}?)(?::(\\w[\\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?");

  /// A host name or a bracketed IPv6 address, with an optional port, such as
  /// `registry.example.com:5000`.
  private static final Pattern HOST =
      Pattern.compile("(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+])(?::\\d+)?");

  /// Runs of lower-case letters and digits, separated by `.`, `/`, `_`, `__` or dashes, such as
  /// `library/debian`.
  private static final Pattern PATH = Pattern.compile("[a-z0-9]++(?:(?:[./]|__?|-++)[a-z0-9]++)*+");

  /// Parses a reference, or fails with INVALID_ARGUMENT.
  public static ImageReference parse(String text) {
    return tryParse(text)
        .orElseThrow(() ->
            MillraceException.invalid(
                "image '%s': invalid reference: write [REGISTRY/]NAME[:TAG][@sha256:DIGEST], with the name in lower case"
                    .formatted(Text.printable(text))));
  }

  /// Parses a reference, or returns nothing if it is invalid.
  public static Optional<ImageReference> tryParse(String text) {
    Matcher parts = PARTS.matcher(text.startsWith(SCHEME) ? text.substring(SCHEME.length()) : text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String path = parts.group(1);
    String host = DEFAULT_REGISTRY;
    int slash = path.indexOf('/');
    if (slash >= 0 && isHost(path.substring(0, slash))) {
      host = path.substring(0, slash);
      path = path.substring(slash + 1);
    }
    if (host.equals("index.docker.io")) {
      host = DEFAULT_REGISTRY;
    }
    String repository =
        host + (host.equals(DEFAULT_REGISTRY) && !path.contains("/") ? "/library/" : "/") + path;
    if (!HOST.matcher(host).matches()
        || !PATH.matcher(path).matches()
        || repository.length() > MAX_REPOSITORY_CHARS) {
      return Optional.empty();
    }
    Optional<String> digest = Optional.ofNullable(parts.group(3));
    Optional<String> tag = Optional.ofNullable(parts.group(2));
    return Optional.of(
        new ImageReference(
            repository, tag.isEmpty() && digest.isEmpty() ? Optional.of("latest") : tag, digest));
  }

  /// Whether the part before the first slash is a registry. As in Docker, `ghcr.io/tool` names one,
  /// but `team/tool` doesn't.
  private static boolean isHost(String first) {
    return first.contains(".")
        || first.contains(":")
        || first.equals("localhost")
        || !first.equals(first.toLowerCase(Locale.ROOT));
  }

  /// The registry's host, with its port if the reference has one.
  public String registry() {
    return repository.substring(0, repository.indexOf('/'));
  }

  @Override
  public String toString() {
    return repository + tag.map(it -> ":" + it).orElse("") + digest.map(it -> "@" + it).orElse("");
  }
}
