package dev.millrace.model.task;

import dev.millrace.model.Stored;
import java.util.List;

/// The next part of a job's result that is available to a reader. The result can be read while the
/// job runs, because it is the concatenation of its tasks' outputs, called pieces.
public sealed interface ResultUpdate {
  /// The next finished pieces of a running job, in order. The list is empty if the next piece is
  /// not ready.
  record Pieces(List<Stored> pieces) implements ResultUpdate {
    public Pieces {
      pieces = List.copyOf(pieces);
    }
  }

  /// The published result. It starts with the pieces that were returned earlier, unless one of them
  /// was recomputed.
  record Whole(Stored result) implements ResultUpdate {}
}
