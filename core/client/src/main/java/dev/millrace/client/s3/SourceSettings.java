package dev.millrace.client.s3;

import dev.millrace.client.BucketRules;
import dev.millrace.client.LifecycleRule;
import dev.millrace.model.BucketSettings;
import java.util.List;
import java.util.Optional;

/// The settings of a bucket that an import carries over.
public record SourceSettings(
    boolean suspended,
    Optional<BucketSettings.DefaultRetention> retention,
    Optional<BucketAccess.PublicAccessBlock> block,
    Optional<String> policy,
    List<BucketAccess.CorsRule> cors,
    List<LifecycleRule> lifecycle,
    List<BucketRules.Tag> tags) {}
