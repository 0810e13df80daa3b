package dev.millrace.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One of a bucket's lifecycle rules, as in S3. The component names are part of the stored format.
///
/// @param uploadDays the number of days after which an unfinished upload is aborted
public record LifecycleRule(
    String id,
    boolean enabled,
    Filter filter,
    Optional<Expiration> expiration,
    Optional<Noncurrent> noncurrent,
    Optional<Long> uploadDays) {
  public static final long DAY_MILLIS = 86_400_000L;

  /// The versions to which a rule applies.
  ///
  /// @param plain whether the rule was written in S3's older form, with a `Prefix` element instead
  ///   of a `Filter`
  public record Filter(
      Optional<String> prefix,
      List<BucketRules.Tag> tags,
      Optional<Long> largerThan,
      Optional<Long> smallerThan,
      boolean plain) {
    public boolean hasTags(Map<String, String> ofVersion) {
      return tags.stream().allMatch(tag -> tag.value().equals(ofVersion.get(tag.key())));
    }

    public boolean byPrefixAlone() {
      return tags.isEmpty() && largerThan.isEmpty() && smallerThan.isEmpty();
    }
  }

  /// Says when a current version is deleted.
  ///
  /// @param markers whether a delete marker is removed as soon as its key has no older versions
  ///   left
  public record Expiration(
      Optional<Long> days, Optional<Long> dateMillis, Optional<Boolean> markers) {}

  /// Says when a noncurrent (replaced) version is removed.
  ///
  /// @param days the number of days after the version was replaced
  /// @param keep the number of newest noncurrent versions that are kept regardless of their age
  public record Noncurrent(long days, Optional<Long> keep) {}

  /// Whether the rule applies to a version with this key and size. Tags must be checked separately.
  public boolean covers(String key, long sizeBytes) {
    return enabled
        && key.startsWith(filter.prefix().orElse(""))
        && sizeBytes > filter.largerThan().orElse(-1L)
        && sizeBytes < filter.smallerThan().orElse(Long.MAX_VALUE);
  }

  /// Returns the time at which a current version expires, if it does.
  ///
  /// @param dayMillis the length of a day, which is [#DAY_MILLIS] unless a test shortens it
  public Optional<Long> expiresMillis(long createdMillis, long dayMillis) {
    return expiration.flatMap(
        it -> it.days().map(days -> after(createdMillis, days, dayMillis)).or(it::dateMillis));
  }

  /// Returns when a noncurrent version will be removed, or empty if this rule keeps it.
  ///
  /// @param newer the number of newer noncurrent versions and delete markers
  public Optional<Long> removedMillis(long replacedMillis, long newer, long dayMillis) {
    return noncurrent
        .filter(it -> newer >= it.keep().orElse(0L))
        .map(it -> after(replacedMillis, it.days(), dayMillis));
  }

  /// Adds days to a time, and rounds up to the next midnight UTC. There is no rounding if a test
  /// has shortened the day.
  public static long after(long millis, long days, long dayMillis) {
    long later = millis + days * dayMillis;
    return dayMillis == DAY_MILLIS ? Math.ceilDiv(later, DAY_MILLIS) * DAY_MILLIS : later;
  }
}
