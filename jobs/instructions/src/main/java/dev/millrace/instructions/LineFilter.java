package dev.millrace.instructions;

import java.io.IOException;

/// A standard tool that runs inside the JVM as a stage of a pipeline. It is used by one task, which
/// gives it the blocks of its piece in order.
@FunctionalInterface
public interface LineFilter {
  /// Writes the tool's output for a block into the empty block `output`.
  ///
  /// @return false if the real tool might print something else for this block, because that depends
  ///   on its locale or its version
  boolean apply(TextBlock input, TextBlock output) throws IOException;
}
