package dev.millrace.model.catalog;

import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import java.util.Optional;

/// S3 preconditions on the version that a command replaces or deletes. ETags are unquoted, and
/// [#ANY] matches any ETag.
///
/// @param match the ETag that the version must have (`If-Match`)
/// @param noneMatch an ETag that the version must not have (`If-None-Match`)
/// @param sizeBytes the size that the version must have
/// @param modifiedSeconds the required commit time, in whole seconds since 1970
public record ObjectCondition(
    Optional<String> match,
    Optional<String> noneMatch,
    Optional<Long> sizeBytes,
    Optional<Long> modifiedSeconds) {
  public static final String ANY = "*";
  public static final ObjectCondition NONE =
      new ObjectCondition(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /// Whether the condition requires an existing version that isn't a delete marker.
  public boolean needsVersion() {
    return match.isPresent() || sizeBytes.isPresent() || modifiedSeconds.isPresent();
  }

  public boolean holdsFor(ObjectVersion version) {
    if (!(version instanceof StoredVersion stored)) {
      return !needsVersion();
    }
    return match.map(etag -> matches(etag, stored)).orElse(true)
        && noneMatch.map(etag -> !matches(etag, stored)).orElse(true)
        && sizeBytes.map(size -> size == stored.sizeBytes()).orElse(true)
        && modifiedSeconds.map(time -> time == stored.createdMillis() / 1000).orElse(true);
  }

  private static boolean matches(String etag, StoredVersion version) {
    return etag.equals(ANY) || etag.equals(version.etag());
  }

  /// Whether evaluating the condition reveals more about a version than its existence.
  public boolean revealsContent() {
    return !match.orElse(ANY).equals(ANY)
        || !noneMatch.orElse(ANY).equals(ANY)
        || sizeBytes.isPresent()
        || modifiedSeconds.isPresent();
  }
}
