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
  /// Moves a file, or up to 500 files of a folder. Needs the rights to read and to delete them, and
  /// to write at the new place. After a failure every file has its old name, its new name, or both.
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

  /// A move that the caller has made by copying and deleting.
  public record Renamed(KeyScope from, KeyScope to) {}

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
          "Renames or moves a file or a folder, with its links and analyses");

  public static final Operation<Renamed, None> NOTE_RENAME =
      Operation.of(
          "note-rename",
          "POST /renames",
          SIGNED_IN,
          Renamed.class,
          None.class,
          "Lets analyses follow files that were copied and then deleted");

  public static final Operation<Copied, None> NOTE_COPY =
      Operation.of(
          "note-copy",
          "POST /copy-sources",
          SIGNED_IN,
          Copied.class,
          None.class,
          "Notes that an uploaded version is a copy of another, so that an erasure follows it");

  static final List<Operation<?, ?>> ALL = List.of(MOVE, NOTE_RENAME, NOTE_COPY);

  private MoveOperations() {}
}
