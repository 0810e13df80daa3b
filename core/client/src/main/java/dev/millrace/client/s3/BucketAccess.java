package dev.millrace.client.s3;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// A bucket's S3 access settings, which apply in addition to users' permissions. They are stored as
/// JSON.
///
/// @param cors empty if there are no CORS rules
public record BucketAccess(
    Acl acl, Optional<Policy> policy, Optional<PublicAccessBlock> block, List<CorsRule> cors) {
  /// The settings of a bucket that was never configured.
  public static final BucketAccess NONE =
      new BucketAccess(
          Acl.ofOwner(Acl.Grantee.NO_ACCOUNT), Optional.empty(), Optional.empty(), List.of());

  /// A bucket policy.
  ///
  /// @param accounts the accounts that it mentions, as resolved when it was set
  /// @param open whether it allows any public access
  public record Policy(String json, List<Acl.Grantee> accounts, boolean open) {}

  public record PublicAccessBlock(
      boolean blockPublicAcls,
      boolean ignorePublicAcls,
      boolean blockPublicPolicy,
      boolean restrictPublicBuckets) {}

  public record CorsRule(
      Optional<String> id,
      List<String> origins,
      List<String> methods,
      List<String> headers,
      List<String> exposed,
      Optional<Long> maxAgeSeconds) {}

  /// Whether the bucket has a public access block in which this flag is set, as in
  /// `blocks(PublicAccessBlock::ignorePublicAcls)`.
  public boolean blocks(Predicate<PublicAccessBlock> flag) {
    return block.filter(flag).isPresent();
  }

  public BucketAccess withAcl(Acl next) {
    return new BucketAccess(next, policy, block, cors);
  }

  public BucketAccess withPolicy(Optional<Policy> next) {
    return new BucketAccess(acl, next, block, cors);
  }

  public BucketAccess withBlock(Optional<PublicAccessBlock> next) {
    return new BucketAccess(acl, policy, next, cors);
  }

  public BucketAccess withCors(List<CorsRule> next) {
    return new BucketAccess(acl, policy, block, next);
  }
}
