package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.HistoryGap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Operations that report the parts of a file's history that a listing doesn't show, such as moves
/// and destroyed versions. They omit names that the caller may not read.
public final class HistoryOperations {
  /// The maximum number of keys or versions in one request.
  public static final int BATCH = 100;

  /// Versions or delete markers, each with its id.
  public record OfVersions(List<ObjectRef> versions) {}

  /// The account that created each version or delete marker, keyed by version id. Versions that the
  /// audit log doesn't record are omitted.
  public record Authors(Map<String, String> byVersion) {}

  /// Asks for the keys from or to which a file has moved with its history after a time.
  ///
  /// @param after the last key of the page before
  public record OfMoves(
      BucketName bucket,
      String prefix,
      long sinceMillis,
      boolean arrivals,
      Optional<ObjectKey> after) {}

  /// A page of keys, in order. An empty page marks the end.
  public record MovedKeys(List<ObjectKey> keys) {}

  /// Asks what has happened to keys after a time.
  public record OfPast(BucketName bucket, List<ObjectKey> keys, long sinceMillis) {}

  /// A key's former history, which has since been moved to another name.
  ///
  /// @param to the new `BUCKET/KEY`, or a description if the caller may not read that location
  /// @param existed whether the key had a current file at the requested time
  /// @param version that file, unless it no longer exists or the caller may not read it
  /// @param restored whether the key has that content again
  /// @param later the entries that were added to the history after the requested time
  public record Departure(
      String to,
      boolean existed,
      Optional<ObjectRef> version,
      boolean restored,
      List<VersionId> later) {}

  /// What has happened to one key since the requested time. The maps are keyed by the ids of its
  /// versions and delete markers.
  ///
  /// @param formerNames the previous names of entries that were moved here, formatted like
  ///   [Departure#to]
  /// @param gaps the gap directly before each entry. A gap that starts at 0 is only suspected. The
  ///   key [HistoryGap#UNRECORDED] means that the history started before gaps were recorded
  /// @param renamedFrom the source of a plain move to this name, if the source's version no longer
  ///   exists
  /// @param misdated whether the first entry after the requested time is dated in the future
  public record Past(
      Map<String, String> formerNames,
      Optional<Departure> departure,
      Map<String, HistoryGap> gaps,
      Optional<String> renamedFrom,
      boolean misdated) {
    public static final Past NONE =
        new Past(Map.of(), Optional.empty(), Map.of(), Optional.empty(), false);
  }

  /// The keys to which something has happened.
  public record Pasts(Map<String, Past> byKey) {}

  /// A change that a restore will make.
  ///
  /// @param source the version that the key gets; absent for a delete marker
  public record Write(ObjectKey key, Optional<ObjectRef> source) {}

  public record Writes(BucketName bucket, List<Write> writes) {}

  /// One entry for a [ChangePlan].
  public record Foreseen(ChangePlan.Consequence consequence, String name) {}

  public record Forecast(List<Foreseen> entries) {}

  public static final Operation<OfMoves, MovedKeys> MOVED_KEYS =
      Operation.of(
          "moved-keys",
          "POST /history/{bucket}/moves",
          SIGNED_IN,
          OfMoves.class,
          MovedKeys.class,
          "Lists the keys that files have been moved from or to since the given time");

  public static final Operation<OfPast, Pasts> PAST =
      Operation.of(
          "past-of-keys",
          "POST /history/{bucket}/past",
          SIGNED_IN,
          OfPast.class,
          Pasts.class,
          "Lists the versions that have been moved or permanently deleted since the given time");

  public static final Operation<Writes, Forecast> FORECAST =
      Operation.of(
          "forecast-writes",
          "POST /history/{bucket}/forecast",
          SIGNED_IN,
          Writes.class,
          Forecast.class,
          "Previews which restored files would expire or be locked, and who would have access to them");

  public static final Operation<OfVersions, Authors> AUTHORS =
      Operation.of(
          "version-authors",
          "POST /history/authors",
          SIGNED_IN,
          OfVersions.class,
          Authors.class,
          "Reports who created the given versions or delete markers");

  static final List<Operation<?, ?>> ALL = List.of(MOVED_KEYS, PAST, FORECAST, AUTHORS);

  private HistoryOperations() {}

  /// Returns the entries of a request. Fails with TOO_LARGE for more than [#BATCH].
  public static <T> List<T> requireBatch(List<T> entries) {
    if (entries.size() > BATCH) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE, "names: more than " + BATCH + ": send fewer at a time");
    }
    return entries;
  }
}
