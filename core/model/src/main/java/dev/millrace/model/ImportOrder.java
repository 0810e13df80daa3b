package dev.millrace.model;

import dev.millrace.base.MillraceException;
import java.util.Optional;

/// Describes a version or delete marker that an import from another S3 server adds to a key.
///
/// @param source the URL of the source bucket, as in [ImportOrigin]
/// @param versionId the version's id at the source, as in [ImportOrigin]
/// @param modifiedMillis the modification time at the source
/// @param current the version or delete marker that must currently be the key's newest, or empty if
///   the key must have none
public record ImportOrder(
    String source, String versionId, long modifiedMillis, Optional<VersionId> current) {
  private static final int TEXT_CHARS = 1024;

  /// The end of the year 9999, the last date that HTTP can carry.
  private static final long LAST_MILLIS = 253_402_300_799_999L;

  public ImportOrder {
    if (source.length() > TEXT_CHARS || versionId.length() > TEXT_CHARS) {
      throw MillraceException.invalid(
          "import: the source or a version id has more than %s characters: copy this object with an S3 client"
              .formatted(TEXT_CHARS));
    }
    modifiedMillis = Math.clamp(modifiedMillis, 0, LAST_MILLIS);
  }
}
