package dev.millrace.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A version's S3 attributes, apart from its user metadata. The tags, lock and ACL can change after
/// the commit.
///
/// @param headers HTTP headers such as `content-type`, with lower-case names
/// @param parts the parts in order, or empty unless the version came from a multipart upload
/// @param acl the owner and grants, as text that only the S3 endpoint interprets, or empty if there
///   is no ACL
public record ObjectDetails(
    Map<String, String> headers,
    Map<String, String> tags,
    Optional<Checksum> checksum,
    List<Part> parts,
    Encryption encryption,
    ObjectLock lock,
    String acl) {
  public static final ObjectDetails NONE =
      new ObjectDetails(
          Map.of(), Map.of(), Optional.empty(), List.of(), Encryption.NONE, ObjectLock.NONE, "");

  /// One part of a multipart upload.
  ///
  /// @param checksum computed with the same algorithm as the version's checksum, or empty if there
  ///   is none
  public record Part(int number, long sizeBytes, String checksum) {}

  public ObjectDetails {
    headers = Map.copyOf(headers);
    tags = Map.copyOf(tags);
    parts = List.copyOf(parts);
  }

  /// Returns the details for a copy of the version. The copy inherits neither the lock nor the ACL.
  public ObjectDetails ofCopy() {
    return with(ObjectLock.NONE).withAcl("");
  }

  public ObjectDetails with(ObjectLock next) {
    return new ObjectDetails(headers, tags, checksum, parts, encryption, next, acl);
  }

  public ObjectDetails with(Encryption next) {
    return new ObjectDetails(headers, tags, checksum, parts, next, lock, acl);
  }

  public ObjectDetails withHeaders(Map<String, String> next) {
    return new ObjectDetails(next, tags, checksum, parts, encryption, lock, acl);
  }

  public ObjectDetails withTags(Map<String, String> next) {
    return new ObjectDetails(headers, next, checksum, parts, encryption, lock, acl);
  }

  public ObjectDetails withAcl(String next) {
    return new ObjectDetails(headers, tags, checksum, parts, encryption, lock, next);
  }

  /// Returns a copy with the checksum and the parts, which are known only once all bytes have
  /// arrived.
  public ObjectDetails withContent(Optional<Checksum> nextChecksum, List<Part> nextParts) {
    return new ObjectDetails(headers, tags, nextChecksum, nextParts, encryption, lock, acl);
  }
}
