package dev.millrace.instructions;

import dev.millrace.model.TaskResult;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// A call whose pieces write no output and only return states, from which a summary of each input
/// is printed.
interface SummaryCall extends Call {
  /// Prints the summaries from the results of all pieces, which are in the order of the input.
  void reduce(List<Combine.InputFile> inputs, List<TaskResult> results, OutputStream result)
      throws IOException;

  @Override
  default Combine combine() {
    return new Combine.Aggregate(this::reduce);
  }

  @Override
  default boolean tellsOneInputFromSeveral() {
    return false;
  }
}
