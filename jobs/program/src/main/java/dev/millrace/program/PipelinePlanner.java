package dev.millrace.program;

import dev.millrace.base.ByteUnits;
import java.util.function.Function;

/// Finds the part of a shell pipeline that can run on pieces of the input without changing the
/// result. It comes with the instructions, whose code it shares, and is loaded as a service.
/// Thread-safe.
public interface PipelinePlanner {
  /// An input up to this size isn't worth a plan. The command then simply runs once.
  long SMALL_INPUT_BYTES = ByteUnits.MIB;

  /// The result depends only on the pipeline, so the balancer and all workers agree on it.
  Plan plan(ShellPipeline pipeline);

  /// Whether every stage is a standard tool whose output depends only on its standard input.
  boolean dependsOnlyOnInput(ShellPipeline pipeline);

  /// How a pipeline runs.
  sealed interface Plan {
    /// The command runs once.
    ///
    /// @param why the reason, which completes the sentence "The command runs once, because …"
    /// @param splittingMayHelp whether the user could know that the command may be split
    record Once(String why, boolean splittingMayHelp) implements Plan {}

    /// The start of the pipeline runs on each piece.
    ///
    /// @param description the plan in one line
    record Parallel(String description, Function<PipelineHost, Call> call) implements Plan {}
  }
}
