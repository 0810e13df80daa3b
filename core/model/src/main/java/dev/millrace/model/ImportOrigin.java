package dev.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Id128;
import java.util.Optional;
import java.util.regex.Pattern;

/// The source of an imported version or delete marker. Copies of the version don't inherit it.
///
/// @param source the URL of the source bucket
/// @param versionId the version id at the source: the text `null` for an S3 null version, or empty
///   if the source is unversioned
/// @param importedMillis when the version was committed in this store
/// @param amended whether its tags, lock or ACL have been changed since the import
public record ImportOrigin(String source, String versionId, long importedMillis, boolean amended) {
  /// Matches the version ids that other S3 servers use: UUIDs, long random strings and timestamps.
  private static final Pattern FOREIGN_ID = Pattern.compile("[\\w.+/=-]{28,1024}|\\d{13,27}");

  private static final Pattern OWN_ID = Pattern.compile("\\p{XDigit}{32}");

  /// Maps an S3 version id to the id under which the catalog looks the version up, so that clients
  /// can keep using the ids from the source. An id from another server is hashed, and an id in
  /// Millrace's own format is used as it is. Returns empty if the text is not a version id. The
  /// catalog stores the result, so this mapping must never change.
  public static Optional<VersionId> alias(String text) {
    if (OWN_ID.matcher(text).matches()) {
      return Optional.of(VersionId.parse(text));
    }
    return FOREIGN_ID.matcher(text).matches()
        ? Optional.of(
            VersionId.parse(
                Sha256.of(text.getBytes(UTF_8)).toString().substring(0, Id128.TEXT_LENGTH)))
        : Optional.empty();
  }

  /// Returns the version's alias id, which is valid only together with its bucket and key.
  public Optional<VersionId> alias() {
    return alias(versionId);
  }

  /// Returns the source's version id if it is in another server's format. Millrace's S3 endpoint
  /// then shows that id instead of the local one.
  public Optional<String> keptId() {
    return Optional.of(versionId).filter(FOREIGN_ID.asMatchPredicate());
  }

  public ImportOrigin asAmended() {
    return new ImportOrigin(source, versionId, importedMillis, true);
  }
}
