package dev.millrace.client.s3;

import dev.millrace.client.BucketRules;
import dev.millrace.client.LifecycleRule;
import dev.millrace.model.BucketSettings;
import java.util.List;
import java.util.Optional;

/// The settings of a bucket on another S3 server, which an import copies to Millrace.
///
/// @param suspended whether versioning is suspended
public record SourceSettings(
    boolean suspended,
    Optional<BucketSettings.DefaultRetention> retention,
    Optional<BucketAccess.PublicAccessBlock> block,
    Optional<String> policy,
    List<BucketAccess.CorsRule> cors,
    List<LifecycleRule> lifecycle,
    List<BucketRules.Tag> tags) {}
