package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.model.VersionId;
import java.util.List;

/// A request to delete a file that a job wrote, as [CatalogCommand.AddDeleteMarker] does. It has no
/// effect unless `version` is still its key's current version and was committed by a job.
///
/// @param marker the id of the delete marker
public record OutputRemoval(VersionId version, VersionId marker) {
  /// The maximum number of removals in one command. That many take about 1 MiB of a log entry.
  public static final int PER_COMMAND = 20_000;

  /// Checks that the removals fit into one command, and returns an immutable copy.
  static List<OutputRemoval> ofCommand(List<OutputRemoval> removals) {
    Check.that(removals.size() <= PER_COMMAND, "%d removals", removals.size());
    return List.copyOf(removals);
  }
}
