package dev.millrace.model;

import java.util.Optional;

/// The version that a delete adds. It hides the key, and earlier versions of the key remain.
///
/// @param sequence the marker's position in the catalog's order of commits
/// @param nullVersion whether it was added while versioning was not enabled, so that S3 reports its
///   version id as `null`
/// @param origin where the marker came from, if it was imported from another S3 server
public record DeleteMarker(
    BucketName bucket,
    ObjectKey key,
    VersionId id,
    long sequence,
    long createdMillis,
    boolean nullVersion,
    Optional<ImportOrigin> origin)
    implements ObjectVersion, VersionInfo {}
