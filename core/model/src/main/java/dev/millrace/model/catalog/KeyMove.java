package dev.millrace.model.catalog;

import dev.millrace.model.ObjectKey;
import dev.millrace.model.Shortfall;
import dev.millrace.model.VersionId;
import java.util.Optional;

/// One key of an [ObjectCommand.Move].
public sealed interface KeyMove {
  ObjectKey from();

  ObjectKey to();

  /// The version or delete marker that must be the newest of [#from].
  VersionId newest();

  /// Moves all of a key's versions and delete markers, keeping their ids and dates, and leaves
  /// nothing behind.
  ///
  /// The moved history is placed on top of the history of `to`. However, a deleted file's history
  /// is placed below an existing file, and so replaces nothing.
  ///
  /// @param replaced absent if there must be no file at `to`
  record Whole(ObjectKey from, ObjectKey to, VersionId newest, Optional<Replaced> replaced)
      implements KeyMove {}

  /// A file at the destination that the move deletes, according to its bucket's versioning setting.
  ///
  /// @param current the version that must be current
  /// @param marker the id for the delete marker
  record Replaced(VersionId current, VersionId marker) {}

  /// Copies the current version and deletes its key, so the history stays at the old name. The copy
  /// replaces a file at `to`, as a put does.
  ///
  /// @param shortfall as in [CatalogCommand.CopyVersion]
  record Current(
      ObjectKey from,
      ObjectKey to,
      VersionId newest,
      VersionId copy,
      VersionId marker,
      Optional<Shortfall> shortfall)
      implements KeyMove {}
}
