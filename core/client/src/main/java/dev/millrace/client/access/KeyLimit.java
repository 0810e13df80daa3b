package dev.millrace.client.access;

import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The most that a restricted access key or token may do. Its account must also have each
/// permission.
///
/// @param bucket absent for all buckets
/// @param prefix a folder in that bucket, or empty for the whole bucket
/// @param rights never includes [Right#SHARE], because a link or an ACL would outlive the key
public record KeyLimit(Optional<BucketName> bucket, String prefix, Set<Right> rights) {
  /// Adds a missing `/` to the prefix.
  public KeyLimit {
    // Reject one of Millrace's own system buckets, and a prefix without a bucket.
    if (bucket.map(BucketName::system).orElse(!prefix.isEmpty())) {
      throw MillraceException.invalid(
          "scope of a restricted key: it is not in an ordinary bucket: choose one of your own buckets");
    }
    rights = Collections.unmodifiableSet(new TreeSet<>(rights));
    prefix =
        prefix.isEmpty() ? "" : new ObjectKey(prefix.endsWith("/") ? prefix : prefix + "/").value();
  }

  /// Parses a restriction from user input. Returns empty if both arguments are absent.
  ///
  /// @param place `BUCKET` or `BUCKET/PREFIX`
  /// @param rights a list such as `read,write`, or `all`. If all four permissions are given,
  ///   `share` is dropped
  public static Optional<KeyLimit> parse(Optional<String> place, Optional<String> rights) {
    Set<Right> requested = Right.parseAll(rights.orElse("all"));
    if (requested.size() == Right.values().length) {
      requested.remove(Right.SHARE);
    }
    Optional<String[]> parts = place.map(it -> it.replaceFirst("^(mr|s3)://", "").split("/", 2));
    return place
        .or(() -> rights)
        .map(_ ->
            new KeyLimit(
                parts.map(it -> new BucketName(it[0])),
                parts.map(it -> it.length > 1 ? it[1] : "").orElse(""),
                requested));
  }

  /// Whether the restriction permits access to any part of this bucket.
  public boolean reaches(BucketName name) {
    return !name.system() && bucket.orElse(name).equals(name);
  }

  /// Whether the restriction allows a permission on a key, or on all keys with this prefix.
  public boolean allows(Right right, BucketName name, String key) {
    return rights.contains(right) && reaches(name) && key.startsWith(prefix);
  }

  /// Returns the intersection of a grant with this limit, or empty if nothing of the grant remains.
  public Optional<Grant> cut(Grant grant) {
    var name = new BucketName(grant.bucket());
    // Take the deeper of the two folders: `a/b/` for `a/` and `a/b/`. If neither contains the
    // other, this is the grant's folder, and `allows` then rejects every permission.
    String narrowerPrefix = prefix.startsWith(grant.prefix()) ? prefix : grant.prefix();
    Set<Right> remainingRights =
        grant.rights().stream()
            .filter(right -> allows(right, name, narrowerPrefix))
            .collect(Collectors.toSet());
    return remainingRights.isEmpty()
        ? Optional.empty()
        : Optional.of(new Grant(grant.bucket(), narrowerPrefix, remainingRights));
  }

  /// Describes the limit for people, such as `lab/scans/ (read,write)`.
  public String text() {
    return bucket.map(it -> it + "/" + prefix).orElse("all buckets")
        + " ("
        + Right.words(rights)
        + ")";
  }
}
