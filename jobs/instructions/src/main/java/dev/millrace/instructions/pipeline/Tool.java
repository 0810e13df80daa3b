package dev.millrace.instructions.pipeline;

import dev.millrace.instructions.LineFilter;
import dev.millrace.instructions.sort.PipelineSort;
import java.util.Optional;
import java.util.Set;

/// What a stage of a pipeline does, as far as planning needs to know. A stage that has a `Tool`
/// reads only its standard input, and gives the same output every time.
sealed interface Tool {
  /// The properties of a [PerLine] tool that restrict a plan.
  enum Trait {
    /// It may print nothing for a line.
    DROPS_LINES,
    /// It exits with 1 if it selects no line.
    FAILS_WITHOUT_MATCH,
    /// A NUL makes it treat the rest of its input as binary.
    STOPS_AT_NUL,
    /// Its filter handles any input, and keeps a line feed at the end of each line that it prints.
    ALWAYS_IN_JVM,
    /// It squeezes line feeds, so its output for a piece depends on whether any line came before.
    SQUEEZES_LINES,
    /// It deletes or changes line feeds, so only the job's result can follow.
    JOINS_LINES,
    /// It prints numbers, whose sums over all pieces are its output for the whole input.
    COUNTS
  }

  /// Creates the filter that replaces a tool in one task.
  interface FilterFactory {
    /// Returns a new filter.
    ///
    /// @param followsLine whether an earlier piece has given the tool a line
    LineFilter create(boolean followsLine);
  }

  /// A tool whose output for a line doesn't depend on any other line, except as its traits say.
  ///
  /// @param filter present if the JVM can do the tool's work
  record PerLine(Set<Trait> traits, Optional<FilterFactory> filter) implements Tool {
    boolean is(Trait trait) {
      return traits.contains(trait);
    }
  }

  /// `cat`, which changes nothing.
  record Copy() implements Tool {}

  record Head(int lines) implements Tool {}

  /// `tail -n N`.
  record Tail() implements Tool {}

  record Sort(PipelineSort sort) implements Tool {}

  record Uniq(boolean printsCounts) implements Tool {}

  /// Any other tool that needs its whole input.
  record Whole() implements Tool {}
}
