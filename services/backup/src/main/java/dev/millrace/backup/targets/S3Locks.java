package dev.millrace.backup.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketSettings.DefaultRetention;
import dev.millrace.model.ObjectLock.Retention;
import dev.millrace.s3client.BufferedResponse;
import dev.millrace.s3client.ErrorResponse;
import dev.millrace.s3client.ListedVersion;
import dev.millrace.s3client.Request;
import dev.millrace.s3client.protocol.XmlWriter;
import dev.millrace.s3client.settings.LockXml;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/// Manages the S3 object locks that protect a backup target from deletion. Their mode and period
/// come from the bucket's default retention. Thread-safe.
///
/// The server locks a file for one period when it is written, but later snapshots need that file
/// too. Each backup run therefore extends every lock to at least one period from now.
///
/// Extending a lock takes one request per file. To save requests, the expiry time is rounded up to
/// a multiple of a quarter of the period. With a period of 28 days, for example, the expiry time
/// changes only every 7 days. Runs in between extend only the locks of new files.
record S3Locks(S3Folder folder, Clock clock) {

  /// The name of a file that records the lock expiry time from the last renewal. All backup files
  /// older than this file are locked until at least that time.
  static final String EXPIRY_FILE = "millrace-locked";

  /// The prefixes to list in order to find all of the backup's files.
  private static final List<String> FILE_PREFIXES =
      List.of("millrace-", "snapshots/", "index/", "packs/", BackupTarget.COPIES);

  /// Matches the backup's own files. A lock can't be undone, so other files in the same bucket are
  /// left alone.
  private static final Pattern BACKUP_FILE_NAME =
      Pattern.compile(
          "(copies/)?(millrace-(backup|erased)|snapshots/\\d{8}-[0-9a-f]{8}|(index|packs/..)/[0-9a-f]{32})");

  private static final int STEPS_PER_PERIOD = 4;
  private static final int REQUESTS_AT_ONCE = 8;

  /// The bucket's object lock configuration.
  ///
  /// @param readable false if the access key isn't allowed to read it
  /// @param enabled whether the bucket has object lock
  /// @param period the mode and period with which the server locks new files, if it does
  private record Setting(boolean readable, boolean enabled, Optional<DefaultRetention> period) {}

  /// A version that was replaced or deleted, and is still locked.
  record Replaced(ListedVersion version, long untilMillis) {}

  /// Reads the object lock configuration. A server without object lock may reject the request in
  /// various ways, or return a bucket listing instead. Both count as not enabled.
  private Setting setting() {
    BufferedResponse response =
        folder.response(Request.get(folder.bucket(), Map.of("object-lock", "")));
    if (response.errorResponse().isPresent()) {
      ErrorResponse errorResponse = response.errorResponse().get();
      if (errorResponse.temporary()) {
        throw folder.failure(errorResponse);
      }
      return new Setting(
          /* readable= */ errorResponse.status() != 403, /* enabled= */ false, Optional.empty());
    }
    if (!new String(response.body().toArray(), UTF_8).contains("ObjectLockEnabled")) {
      return new Setting(/* readable= */ true, /* enabled= */ false, Optional.empty());
    }
    return response.read(
        "ObjectLockConfiguration",
        xml ->
            new Setting(
                /* readable= */ true,
                xml.text("ObjectLockEnabled").orElse("").equals("Enabled"),
                xml.optional("Rule")
                    .flatMap(it -> it.optional("DefaultRetention"))
                    .map(LockXml::defaultRetention)));
  }

  /// Extends the locks of all backup files, and returns a warning for the user if there is one.
  /// This implements [BackupTarget#renewLocks].
  ///
  /// The `--as-of` option reads the target as it was at an earlier time, which it normally works
  /// out from the files' timestamps. Some servers, however, change a file's timestamp when its lock
  /// is extended. Once that has been observed, every run also writes an `S3Inventory` (a list of
  /// the current file versions) for `--as-of` to use instead.
  ///
  /// @param check runs after each file, and may throw to cancel the renewal
  Optional<String> renew(Runnable check) {
    Setting setting = setting();
    var inventory = new S3Inventory(folder);
    boolean hasInventory = setting.enabled && inventory.exists();
    if (hasInventory) {
      inventory.write(FILE_PREFIXES);
    }
    // The `renew` call in this condition extends the locks, and returns true if the server changed
    // a timestamp. The first time that happens, start keeping inventories, and warn the user.
    if (setting.period.isPresent() && renew(setting.period.get(), check) && !hasInventory) {
      inventory.write(FILE_PREFIXES);
      return Optional.of(
          "the server changes a file's timestamp when its lock is extended, so --as-of can't go back before this backup, and an attacker with the access key could interfere with it: upgrade the server");
    }
    return warning(setting);
  }

  /// Returns a warning if the bucket may have object lock, but won't protect the backup for long.
  Optional<String> warning() {
    return warning(setting());
  }

  private static Optional<String> warning(Setting setting) {
    if (!setting.readable) {
      return Optional.of(
          "the key isn't allowed to read the bucket's object lock configuration, so locks can't be extended: allow s3:GetBucketObjectLockConfiguration");
    }
    return setting.enabled && setting.period.isEmpty()
        ? Optional.of(
            "the bucket has object lock enabled, but new files aren't locked: set a default retention period on the server")
        : Optional.empty();
  }

  /// Extends the locks, and returns whether the server changed a file's timestamp as a result.
  private boolean renew(DefaultRetention period, Runnable check) {
    long periodMillis =
        Duration.ofDays(period.years() ? 366L * period.count() : period.count()).toMillis();
    long stepMillis = periodMillis / STEPS_PER_PERIOD;
    var wanted =
        new Retention(
            period.mode(),
            Math.ceilDiv(clock.currentMillis() + periodMillis, stepMillis) * stepMillis);
    Bytes expiryContent = formatExpiry(wanted.untilMillis());
    Optional<ListedVersion> expiryFile = folder.find(EXPIRY_FILE);
    boolean expiryUnchanged =
        expiryFile.isPresent()
            && folder
                .response(Request.get(folder.path(EXPIRY_FILE), Map.of()))
                .body()
                .equals(expiryContent);
    // If the last run used the same expiry time, the files older than its `EXPIRY_FILE` are already
    // locked long enough. Otherwise, every file needs an extension.
    long extendedBeforeMillis =
        expiryUnchanged ? expiryFile.get().modifiedMillis() : Long.MIN_VALUE;
    // Extend the locks. Remember the oldest file that received the wanted expiry time, and list it
    // again below to see whether the server changed its timestamp.
    Optional<ListedVersion> oldestExtended =
        FILE_PREFIXES.stream()
            .flatMap(start -> folder.listing(start).entries())
            .filter(it ->
                it.modifiedMillis() >= extendedBeforeMillis
                    && BACKUP_FILE_NAME.matcher(folder.file(it)).matches())
            .gather(
                Gatherers.mapConcurrent(REQUESTS_AT_ONCE, it -> Map.entry(it, extend(it, wanted))))
            .peek(_ -> check.run())
            .filter(it -> it.getValue().untilMillis() == wanted.untilMillis())
            .map(Map.Entry::getKey)
            .min(Comparator.comparingLong(ListedVersion::modifiedMillis));
    folder.requireSuccess(Request.put(folder.path(EXPIRY_FILE), Map.of(), expiryContent));
    return oldestExtended
        .flatMap(old ->
            folder.find(folder.file(old)).filter(it -> it.modifiedMillis() > old.modifiedMillis()))
        .isPresent();
  }

  /// Returns the content of `EXPIRY_FILE`.
  private static Bytes formatExpiry(long untilMillis) {
    return Bytes.copyOf((XmlWriter.time(untilMillis) + "\n").getBytes(UTF_8));
  }

  /// Returns the time at which the backup run that wrote a snapshot finished extending the locks.
  /// That is when `EXPIRY_FILE` was first written after the snapshot. Versions of that file with
  /// the wrong length are ignored. If there is no such version, returns the snapshot's own time.
  long endOfRun(long snapshotMillis) {
    return folder.history(EXPIRY_FILE).stream()
        .filter(it ->
            it.sizeBytes() == formatExpiry(0).length() && it.modifiedMillis() >= snapshotMillis)
        .mapToLong(ListedVersion::modifiedMillis)
        .min()
        .orElse(snapshotMillis);
  }

  /// Extends a file's lock, and returns the lock now in effect. The server refuses to shorten a
  /// lock, or to weaken its mode from compliance to governance. After a refusal, the existing lock
  /// is accepted if it already lasts long enough. Otherwise, if it has a different mode, the
  /// request is repeated with that mode.
  private Retention extend(ListedVersion file, Retention wanted) {
    var xml =
        new XmlWriter("Retention")
            .add("Mode", wanted.mode().name())
            .add("RetainUntilDate", XmlWriter.time(wanted.untilMillis()));
    Optional<ErrorResponse> errorResponse =
        folder
            .response(
                Request.put(
                    folder.path(folder.file(file)),
                    Map.of("retention", ""),
                    Bytes.copyOf(xml.bytes())))
            .errorResponse();
    if (errorResponse.isEmpty()) {
      return wanted;
    }
    Optional<Retention> existing = retention(file);
    if (existing.filter(it -> it.untilMillis() >= wanted.untilMillis()).isPresent()) {
      return existing.get();
    }
    if (existing.filter(it -> it.mode() != wanted.mode()).isPresent()) {
      return extend(file, new Retention(existing.get().mode(), wanted.untilMillis()));
    }
    throw denied(errorResponse.get(), "s3:PutObjectRetention");
  }

  /// Returns the versions of a file that were replaced or deleted but are still locked, newest
  /// first.
  ///
  /// @param state the first version in the history (newest first) that passes this test counts as
  ///   the current one. Only older versions are returned
  List<Replaced> lockedReplacedVersions(String file, Predicate<ListedVersion> state) {
    if (!setting().enabled) {
      return List.of();
    }
    long nowMillis = clock.currentMillis();
    return folder.history(file).stream()
        .dropWhile(state.negate())
        .skip(1)
        .filter(it -> !it.deleteMarker())
        .flatMap(it -> retention(it).map(lock -> new Replaced(it, lock.untilMillis())).stream())
        .filter(it -> it.untilMillis() > nowMillis)
        .toList();
  }

  /// Reads a version's lock, or returns empty if it has none.
  private Optional<Retention> retention(ListedVersion version) {
    BufferedResponse response =
        folder.response(Request.of("GET", folder.bucket(), version, Map.of("retention", "")));
    if (response.failedWith(ErrorResponse::meansNotConfigured)) {
      return Optional.empty();
    }
    if (response.errorResponse().isPresent()) {
      throw denied(response.errorResponse().get(), "s3:GetObjectRetention");
    }
    return response.read("Retention", LockXml::retention);
  }

  private MillraceException denied(ErrorResponse errorResponse, String permission) {
    return errorResponse.denied()
        ? folder
            .target()
            .failure(
                ErrorCode.ACCESS_DENIED,
                errorResponse.describe()
                    + ": the bucket has object lock, so grant the key "
                    + permission)
        : folder.failure(errorResponse);
  }
}
