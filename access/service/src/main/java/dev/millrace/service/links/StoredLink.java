package dev.millrace.service.links;

import dev.millrace.model.BucketName;
import dev.millrace.model.KeyScope;
import dev.millrace.model.VersionId;
import dev.millrace.service.records.FileIndex;
import dev.millrace.service.records.Kind;
import java.util.HexFormat;
import java.util.Optional;

/// The record of a link, under its id.
record StoredLink(
    Secret secret,
    String userId,
    String userName,
    Target target,
    long createdMillis,
    Terms terms,
    Usage usage) {
  static final Kind<StoredLink> KIND = new Kind<>("link", StoredLink.class, Kind.Access.GRANTS);

  /// The index of links by account, newest first.
  static final Kind<OfUser> BY_USER = new Kind<>("link-of-user", OfUser.class, Kind.Access.GRANTS);

  static final Kind<FileIndex.Entry> BY_FILE =
      new Kind<>("link-of-file", FileIndex.Entry.class, Kind.Access.GRANTS);

  record OfUser(String id) {}

  record Secret(String hash, Token.Wrapped wrapped) {}

  /// What a link names.
  ///
  /// @param bucketId the link does not lead into a later bucket of the same name
  /// @param name what visitors see in place of the path's last part
  /// @param suspendedOver the digest of the files that it gave, while a deletion suspends it
  record Target(
      BucketName bucket,
      long bucketId,
      String path,
      Optional<VersionId> version,
      Optional<String> name,
      Optional<String> suspendedOver) {
    KeyScope scope() {
      return new KeyScope(bucket, path);
    }

    Target withSuspension(Optional<String> digest) {
      return new Target(bucket, bucketId, path, version, name, digest);
    }

    boolean folder() {
      return path.isEmpty() || path.endsWith("/");
    }
  }

  /// What its maker can change.
  record Terms(Optional<Long> expiresMillis, Optional<Long> limit, Optional<String> passwordHash) {}

  String indexKey(String id) {
    return userId + "/" + HexFormat.of().toHexDigits(Long.MAX_VALUE - createdMillis) + id;
  }

  boolean expired(long nowMillis) {
    return terms.expiresMillis.filter(end -> end <= nowMillis).isPresent();
  }

  boolean usedUp() {
    return terms.limit.filter(most -> usage.downloads() >= most).isPresent();
  }

  StoredLink with(Target other) {
    return new StoredLink(secret, userId, userName, other, createdMillis, terms, usage);
  }

  StoredLink with(Terms other) {
    return new StoredLink(secret, userId, userName, target, createdMillis, other, usage);
  }

  StoredLink with(Usage other) {
    return new StoredLink(secret, userId, userName, target, createdMillis, terms, other);
  }

  /// For the audit log.
  String subject(String id, String below) {
    return id + " " + target.bucket + "/" + target.path + below;
  }
}
