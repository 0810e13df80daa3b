package dev.millrace.model.task;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.model.TaskResult;
import java.util.List;

/// The input of a reduction, which is the final task that combines the partial results of a job's
/// other tasks. Each of those tasks processed one piece of the input, and left a small state, such
/// as a count.
///
/// @param labels the labels of all the job's inputs
/// @param sizesBytes the sizes of those inputs
/// @param results the results of all pieces in order, or empty if the worker must read them from
///   the catalog
public record ReductionInput(List<String> labels, List<Long> sizesBytes, List<TaskResult> results) {
  /// The approximate maximum size of the results that are included in the task order, the message
  /// that starts the reduction.
  private static final long CARRIED_BYTES = ByteUnits.MIB;

  /// The estimated overhead of each result and each counter, in addition to the result's state.
  private static final long ENTRY_BYTES = 64;

  public ReductionInput {
    Check.that(
        labels.size() == sizesBytes.size(),
        "%d labels for %d inputs",
        labels.size(),
        sizesBytes.size());
    labels = List.copyOf(labels);
    sizesBytes = List.copyOf(sizesBytes);
    results = List.copyOf(results);
  }

  /// Whether these results are small enough to send within an order, so that the reduction need not
  /// wait for them to be committed.
  public static boolean fitsInOrder(List<TaskResult> results) {
    long sizeBytes = 0;
    for (TaskResult result : results) {
      sizeBytes += result.state().length() + ENTRY_BYTES * (1 + result.counters().size());
    }
    return sizeBytes <= CARRIED_BYTES;
  }
}
