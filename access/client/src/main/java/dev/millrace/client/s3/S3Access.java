package dev.millrace.client.s3;

import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The guard, for the S3 endpoint. Its answers are at most a second old, and a change at this
/// gateway counts at once. Thread-safe.
public interface S3Access {
  /// An access key. Its text form leaves out the secret.
  record Key(Caller caller, String secret) {
    @Override
    public String toString() {
      return "Key[" + caller.name() + "]";
    }
  }

  /// Something that a caller wants to do in a bucket.
  ///
  /// @param key of the object; for a listing its prefix; otherwise empty
  /// @param version as the request names it
  /// @param context the value of each condition key of policies, by its name in lower case
  record Attempt(
      S3Action action,
      BucketName bucket,
      String key,
      Optional<String> version,
      Function<String, List<String>> context) {}

  /// Finds an access key. The door must verify a signature with the secret before it uses the
  /// caller.
  ///
  /// @throws dev.millrace.base.MillraceException UNAUTHENTICATED when the key is unknown, or its
  ///   account is disabled
  Key key(String accessKey, String address);

  /// Decides by the rights of the caller and by the bucket's policy and ACLs.
  ///
  /// @return Millrace under the caller's name, for this attempt and nothing else
  /// @throws dev.millrace.base.MillraceException ACCESS_DENIED, NO_SUCH_BUCKET
  Millrace permit(Caller caller, Attempt attempt);

  /// The buckets on which the caller has a right.
  ///
  /// @throws dev.millrace.base.MillraceException ACCESS_DENIED for an anonymous caller
  List<Bucket> buckets(Caller caller);

  /// Makes the caller the owner of the bucket that it has just made.
  void own(Caller caller, Bucket bucket);

  /// Whether the caller is an owner of a bucket, or an administrator.
  boolean owns(Caller caller, BucketName bucket);

  /// Forgets what is known of buckets, after one was removed.
  void changed();
}
