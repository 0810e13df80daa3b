package dev.millrace.monitoring.watchers;

import dev.millrace.model.BucketName;
import dev.millrace.records.Kind;
import dev.millrace.rights.accounts.CredentialStatus;
import dev.millrace.wire.FeatureFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A watcher's latest check-in, stored under `ACCOUNT/ID`. All times are on the server's clock.
///
/// @param account the id of the owner's account
/// @param credential absent if the watcher uses the home's token
/// @param problemsSinceMillis the first of the consecutive check-ins that reported a problem
/// @param exited whether the command has reported that it was exiting
record StoredWatcher(
    Source source,
    String account,
    String owner,
    Optional<CredentialStatus.Lifetime> credential,
    long seenMillis,
    Optional<Long> scanMillis,
    Optional<Long> uploadMillis,
    Optional<Waiting> waiting,
    List<String> problems,
    Optional<Long> problemsSinceMillis,
    Optional<Long> maxSilenceMillis,
    boolean exited) {
  static final Kind<StoredWatcher> KIND =
      new Kind<>("watcher", StoredWatcher.class, Kind.Access.NONE).since(FeatureFormat.RELEASE_07);

  /// Slightly less than the five minutes between check-ins, so the second report of a problem
  /// confirms it.
  private static final Duration STUCK_AFTER = Duration.ofMinutes(4);

  /// Two missed check-ins.
  private static final Duration OFFLINE_AFTER = Duration.ofMinutes(12);

  /// Identifies a watcher by the folder that it uploads and the destination.
  record Source(String id, String host, String folder, BucketName bucket, String prefix) {}

  record Waiting(String file, long sinceMillis) {}

  /// Returns whether the watcher has confirmed, in a later check-in, that its problems persist. A
  /// problem that was reported once, just before the PC was switched off, doesn't count.
  boolean stuck() {
    return problemsSinceMillis.filter(it -> seenMillis - it >= STUCK_AFTER.toMillis()).isPresent();
  }

  boolean overdue(long nowMillis) {
    return nowMillis - seenMillis > OFFLINE_AFTER.toMillis();
  }
}
