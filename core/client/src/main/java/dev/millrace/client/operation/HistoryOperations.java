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

/// What a listing does not show of the past of files. Each operation leaves out the names that the
/// caller may not read.
public final class HistoryOperations {
  /// The most keys or versions in one request.
  public static final int BATCH = 100;

  /// Versions or delete markers, each with its id.
  public record OfVersions(List<ObjectRef> versions) {}

  /// Who has stored or deleted them, by their ids. One that the audit log lacks is left out.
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

  /// A page of keys, in their order. It is empty after the last.
  public record MovedKeys(List<ObjectKey> keys) {}

  /// Asks what has happened to keys after a time.
  public record OfPast(BucketName bucket, List<ObjectKey> keys, long sinceMillis) {}

  /// The history that a key had, and that has moved away.
  ///
  /// @param to `BUCKET/KEY`, or a description for a caller who may not read there
  /// @param existed whether it showed a file at that time
  /// @param version that file, unless it is gone or the caller may not read it
  /// @param restored whether the key has that content again
  /// @param later the entries that were added to it after that time
  public record Departure(
      String to,
      boolean existed,
      Optional<ObjectRef> version,
      boolean restored,
      List<VersionId> later) {}

  /// What has happened to one key. The maps are by the ids of its versions and delete markers.
  ///
  /// @param formerNames of the entries that have moved here, as in [Departure#to]
  /// @param gaps directly below entries. One that begins at 0 is only suspected. The key
  ///   [HistoryGap#UNRECORDED] says that the history began before gaps were recorded
  /// @param renamedFrom a name that a plain move has left for this one, and whose version is gone
  /// @param misdated whether the first entry after that time is dated in the future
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
