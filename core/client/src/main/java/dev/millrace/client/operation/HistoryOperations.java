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
/// and permanently deleted versions. Restoring files to an earlier point in time needs this
/// information. The *requested time* below is that point in time, which a request passes as
/// `sinceMillis`. The responses omit names that the caller may not read.
public final class HistoryOperations {
  /// The maximum number of keys or versions in one request.
  public static final int BATCH = 100;

  /// A request about specific versions or delete markers. Each reference must include a version id.
  public record OfVersions(List<ObjectRef> versions) {}

  /// The account that created each version or delete marker, keyed by version id. Versions that the
  /// audit log doesn't record are omitted.
  public record Authors(Map<String, String> byVersion) {}

  /// Asks for the keys under `prefix` that a file has been moved to or from since `sinceMillis`.
  /// Only moves that took the file's versions along are included.
  ///
  /// @param arrivals true for the keys that files were moved to, and false for the keys that they
  ///   were moved from
  /// @param after the last key of the previous page
  public record OfMoves(
      BucketName bucket,
      String prefix,
      long sinceMillis,
      boolean arrivals,
      Optional<ObjectKey> after) {}

  /// A page of keys, in order. An empty page marks the end.
  public record MovedKeys(List<ObjectKey> keys) {}

  /// Asks what has happened to these keys since `sinceMillis`.
  public record OfPast(BucketName bucket, List<ObjectKey> keys, long sinceMillis) {}

  /// Describes a file that was moved away from a key, together with its versions, after the
  /// requested time. "The key" below is the old one.
  ///
  /// @param to the new `BUCKET/KEY`, or a description if the caller may not read that location
  /// @param existed whether the key had a current file at the requested time
  /// @param version the version that was current then, unless it no longer exists or the caller may
  ///   not read it
  /// @param restored whether the key has that version's content again
  /// @param later the versions and delete markers that were added to the file's history after the
  ///   requested time
  public record Departure(
      String to,
      boolean existed,
      Optional<ObjectRef> version,
      boolean restored,
      List<VersionId> later) {}

  /// What has happened to one key since the requested time. The maps are keyed by the ids of the
  /// key's entries, which are its versions and delete markers.
  ///
  /// `gaps` may also hold a gap that is only suspected. If the key's oldest entry was stored before
  /// Millrace began to record gaps, an even older version may have been deleted without a trace.
  /// Such a gap starts at time 0. Its map key is the oldest entry's id if a retention rule could
  /// explain the deletion, and otherwise [HistoryGap#UNRECORDED].
  ///
  /// @param formerNames the previous names of entries that were moved here, formatted like
  ///   [Departure#to]
  /// @param gaps the periods whose versions have been permanently deleted, each under the id of the
  ///   entry that follows it
  /// @param renamedFrom the old name, if the file was moved here without its history and the source
  ///   version no longer exists
  /// @param misdated whether the first entry after the requested time has a timestamp in the
  ///   future. The entry may then really have been stored before the requested time, so a restore
  ///   can't tell which version was current
  public record Past(
      Map<String, String> formerNames,
      Optional<Departure> departure,
      Map<String, HistoryGap> gaps,
      Optional<String> renamedFrom,
      boolean misdated) {
    public static final Past NONE =
        new Past(Map.of(), Optional.empty(), Map.of(), Optional.empty(), /* misdated= */ false);
  }

  /// The response to `OfPast`. Keys to which nothing has happened are omitted.
  public record Pasts(Map<String, Past> byKey) {}

  /// A change that a restore will make.
  ///
  /// @param source the version that the key gets; absent for a delete marker
  public record Write(ObjectKey key, Optional<ObjectRef> source) {}

  public record Writes(BucketName bucket, List<Write> writes) {}

  /// One predicted consequence of a change, such as a file becoming locked, for display in a
  /// [ChangePlan].
  ///
  /// @param name what the consequence concerns, such as the account that would gain access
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
