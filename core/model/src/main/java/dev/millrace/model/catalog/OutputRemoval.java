package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.model.VersionId;
import java.util.List;

/// Deletes a file that a job wrote, as [CatalogCommand.AddDeleteMarker] does. It does nothing
/// unless the version is the current one of its key, and a job has committed it.
///
/// @param marker the id of the delete marker
public record OutputRemoval(VersionId version, VersionId marker) {
  /// The most removals of one command. They take about 1 MiB of a log entry.
  public static final int PER_COMMAND = 20_000;

  static List<OutputRemoval> ofCommand(List<OutputRemoval> removals) {
    Check.that(removals.size() <= PER_COMMAND, "%d removals", removals.size());
    return List.copyOf(removals);
  }
}
