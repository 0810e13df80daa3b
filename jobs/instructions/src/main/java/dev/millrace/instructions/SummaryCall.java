package dev.millrace.instructions;

import dev.millrace.model.TaskResult;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// A [Call] (a built-in program with its options) that prints one summary per input, such as a
/// checksum. Its tasks write no output. Each returns a small intermediate result (its *state*), and
/// `reduce` combines these.
interface SummaryCall extends Call {
  /// Prints the summaries, given the results of all tasks in input order.
  void reduce(List<Combine.InputFile> inputs, List<TaskResult> results, OutputStream result)
      throws IOException;

  @Override
  default Combine combine() {
    return new Combine.Aggregate(this::reduce);
  }

  @Override
  default boolean outputDependsOnInputCount() {
    return false;
  }
}
