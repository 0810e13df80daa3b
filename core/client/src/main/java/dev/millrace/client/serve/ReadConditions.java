package dev.millrace.client.serve;

import dev.millrace.http.Exchange;
import dev.millrace.model.ObjectInfo;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The conditions of a `GET` or `HEAD` (RFC 9110 section 13). Each component holds one `If-…`
/// header, so `range` is `If-Range` and not `Range`. A condition on the entity tag takes precedence
/// over the corresponding condition on the date.
record ReadConditions(
    Optional<String> match,
    Optional<String> unmodifiedSince,
    Optional<String> noneMatch,
    Optional<String> modifiedSince,
    Optional<String> range) {
  /// One entity tag of a list. As in uploads, the quotes may be left out. Group 1 is the `W/` of a
  /// weak tag, group 2 is a quoted value, and group 3 is an unquoted one.
  private static final Pattern TAG = Pattern.compile("(W/)?(?:\"([^\"]*)\"|([^\\s,\"]+))");

  static ReadConditions of(Exchange exchange) {
    return new ReadConditions(
        exchange.header("If-Match"),
        exchange.header("If-Unmodified-Since"),
        exchange.header("If-None-Match"),
        exchange.header("If-Modified-Since"),
        exchange.header("If-Range"));
  }

  boolean hasConditions() {
    return Stream.of(match, unmodifiedSince, noneMatch, modifiedSince, range)
        .anyMatch(Optional::isPresent);
  }

  /// Whether a precondition fails, so that the response is 412.
  boolean preconditionFails(ObjectInfo version) {
    return match
        .map(tags -> !matchesEtag(tags, version, false))
        .or(() -> unmodifiedSince.flatMap(date -> modifiedAfter(date, version)))
        .orElse(false);
  }

  /// Whether the response is 304, provided that no precondition fails.
  boolean notModified(ObjectInfo version) {
    return noneMatch
        .map(tags -> matchesEtag(tags, version, true))
        .or(() -> modifiedSince.flatMap(date -> modifiedAfter(date, version)).map(is -> !is))
        .orElse(false);
  }

  /// Whether `If-Range` allows a partial response. A date is never accepted as proof that the
  /// client has this version, because a key can get two versions in one second (section 8.8.2.2).
  boolean allowsRange(ObjectInfo version) {
    return range.map(tag -> tag.equals('"' + version.etag() + '"')).orElse(true);
  }

  private static boolean matchesEtag(String tags, ObjectInfo version, boolean allowWeak) {
    return tags.equals("*")
        || TAG.matcher(tags)
            .results()
            .filter(tag -> allowWeak || tag.group(1) == null)
            .anyMatch(tag -> version.etag().equals(tag.group(tag.group(2) == null ? 3 : 2)));
  }

  /// Whether a version was made after a date. The result is empty for a text that is not a date,
  /// and such a condition is ignored.
  private static Optional<Boolean> modifiedAfter(String date, ObjectInfo version) {
    return HttpDate.parseSeconds(date).map(seconds -> version.createdMillis() / 1000 > seconds);
  }
}
