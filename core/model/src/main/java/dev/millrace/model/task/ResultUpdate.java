package dev.millrace.model.task;

import dev.millrace.model.Stored;
import java.util.List;

/// The next part of a job's result that is available to a reader. The result can be read while the
/// job runs if it is the concatenation of its tasks' outputs. Each `Stored` in [Pieces] is one
/// task's output, whereas elsewhere a *piece* usually means a task's input.
public sealed interface ResultUpdate {
  /// The next finished task outputs of a running job, in order. The list is empty if the next
  /// output is not ready.
  record Pieces(List<Stored> pieces) implements ResultUpdate {
    public Pieces {
      pieces = List.copyOf(pieces);
    }
  }

  /// The published result. It starts with the task outputs that were returned earlier, unless one
  /// of them was recomputed.
  record Whole(Stored result) implements ResultUpdate {}
}
