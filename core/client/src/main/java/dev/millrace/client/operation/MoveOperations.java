package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;

/// Renames and copies, of which links, analyses and erasures must know.
public final class MoveOperations {
  /// Moves one file or folder as [Request] does, without a plan. It replaces no file.
  ///
  /// @param path a key; for a folder, a prefix that ends with `/`
  /// @param toPath the whole new key or prefix
  /// @param merge whether a folder may join one that exists
  /// @param after [Moved#next] of the call before
  public record Move(
      BucketName bucket,
      String path,
      BucketName toBucket,
      String toPath,
      boolean merge,
      Optional<String> after) {}

  /// What one call did.
  ///
  /// @param links how many working links went along
  /// @param suspendedLinks how many stopped working: they would give further files at the new
  ///   place, or their makers may not share there
  /// @param next absent after the last file
  public record Moved(long files, long links, long suspendedLinks, Optional<String> next) {}

  /// The old and the new name of a file, or of a folder.
  public record Renamed(KeyScope from, KeyScope to) {}

  /// What becomes of a file whose new name another file has.
  public enum OnConflict {
    /// The file stays at its old name.
    SKIP,
    /// The other file is deleted. A bucket that keeps versions keeps it as an earlier one.
    REPLACE
  }

  /// Moves files and folders with all their versions, also the deleted ones. Needs the rights to
  /// read and to destroy them, and to write at the new place.
  ///
  /// @param renames at most 1,000, none of which overlaps another
  /// @param merge whether a folder may join one that has files
  /// @param onConflict absent to refuse a move with a conflict
  /// @param leaveRights whether rights and the statements of policies stay with the old names
  /// @param joinHistories whether a deleted file may become an earlier version of another file
  /// @param cutoff a [PreviewOperations.Cutoff]. A file is skipped and reported if it or its
  ///   destination changed after that
  public record Request(
      List<Renamed> renames,
      boolean merge,
      Optional<OnConflict> onConflict,
      boolean leaveRights,
      boolean joinHistories,
      Optional<Long> cutoff) {
    /// A move that isn't limited by a preview.
    public Request(
        List<Renamed> renames,
        boolean merge,
        Optional<OnConflict> onConflict,
        boolean leaveRights,
        boolean joinHistories) {
      this(renames, merge, onConflict, leaveRights, joinHistories, Optional.empty());
    }

    /// A move that joins no histories.
    public Request(
        List<Renamed> renames,
        boolean merge,
        Optional<OnConflict> onConflict,
        boolean leaveRights) {
      this(renames, merge, onConflict, leaveRights, false);
    }

    /// A move to a free name, which everything follows.
    public static Request of(KeyScope from, KeyScope to) {
      return new Request(List.of(new Renamed(from, to)), false, Optional.empty(), false);
    }
  }

  /// What a move does to something other than its files.
  public enum Outcome {
    /// The subject goes to the new name.
    FOLLOWS,
    /// The subject does not go to the new name.
    STAYS,
    /// Someone gets access to the files.
    GAINS,
    /// Someone loses access to the files.
    LOSES,
    /// The files may be treated differently at the new name.
    DIFFERS
  }

  /// One consequence of a move.
  ///
  /// @param subject such as `link`, `right`, `person`, `rule` or `result`
  /// @param text a sentence for a person
  public record Effect(String subject, Outcome outcome, String text) {
    /// The subject of links and shares.
    public static final String LINK = "link";

    /// The subject of grants and of the statements of policies.
    public static final String RIGHT = "right";

    /// Whether [Request#leaveRights] would change it.
    public boolean optional() {
      return subject.equals(RIGHT) && outcome == Outcome.FOLLOWS;
    }
  }

  /// What a move would do.
  ///
  /// @param files those that are not deleted, without the results that go along
  /// @param sizeBytes of their current versions
  /// @param merges whether a folder joins one that has files
  /// @param conflicts the first 100 new names that other files have
  public record Plan(
      long files,
      long sizeBytes,
      boolean merges,
      long conflictCount,
      List<KeyScope> conflicts,
      List<Effect> effects) {
    /// Whether a person should see its effects before the move begins.
    public boolean needsConsent() {
      return effects.stream().anyMatch(it -> it.outcome != Outcome.FOLLOWS || it.optional());
    }
  }

  /// Names a move that has begun.
  public record MoveId(String id) {}

  /// How far a move is. It is kept for ten minutes after its end.
  ///
  /// @param files that have moved
  /// @param leftFiles that have stayed at their old names
  /// @param links as in [Moved], like `suspendedLinks`
  /// @param problem why the first file has stayed, unless it was skipped as asked
  public record Progress(
      String id,
      boolean done,
      long files,
      long totalFiles,
      long leftFiles,
      long links,
      long suspendedLinks,
      Optional<String> problem) {}

  /// A version that the caller has written after reading others. Needs the rights to read them all,
  /// and to write the copy.
  ///
  /// @param candidates at most 16. The first with the bytes of the copy is noted as its source
  public record Copied(ObjectRef copy, List<ObjectRef> candidates) {}

  public static final Operation<Move, Moved> MOVE =
      Operation.of(
          "move",
          "POST /moves/{bucket}",
          SIGNED_IN,
          Move.class,
          Moved.class,
          "Renames or moves a file or a folder, with its versions, links and permissions");

  public static final Operation<Request, Plan> PLAN =
      Operation.of(
          "plan-move",
          "POST /move-plans",
          SIGNED_IN,
          Request.class,
          Plan.class,
          "Previews a move, including conflicts, access changes and what moves with the files");

  public static final Operation<Request, Progress> START =
      Operation.of(
          "start-move",
          "POST /move-orders",
          SIGNED_IN,
          Request.class,
          Progress.class,
          "Starts a move and runs it for up to a second. The rest completes in the background");

  public static final Operation<MoveId, Progress> ADVANCE =
      Operation.of(
          "advance-move",
          "POST /move-orders/{id}",
          SIGNED_IN,
          MoveId.class,
          Progress.class,
          "Continues one of the caller's moves for up to a second and reports its progress");

  public static final Operation<Renamed, None> NOTE_RENAME =
      Operation.of(
          "note-rename",
          "POST /renames",
          SIGNED_IN,
          Renamed.class,
          None.class,
          "Moves the analyses of files that were renamed by copying and deleting");

  public static final Operation<Copied, None> NOTE_COPY =
      Operation.of(
          "note-copy",
          "POST /copy-sources",
          SIGNED_IN,
          Copied.class,
          None.class,
          "Records that an uploaded version is a copy of another, so that erasing the original also finds it");

  static final List<Operation<?, ?>> ALL =
      List.of(MOVE, PLAN, START, ADVANCE, NOTE_RENAME, NOTE_COPY);

  private MoveOperations() {}
}
