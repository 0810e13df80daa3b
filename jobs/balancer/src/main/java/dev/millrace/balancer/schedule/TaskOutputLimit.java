package dev.millrace.balancer.schedule;

import dev.millrace.model.JobSpec;
import dev.millrace.model.Program;
import dev.millrace.model.TaskLimits;

/// Limits how much one task of a built-in or plug-in instruction may write, so that a small input
/// can't fill the disks. Shell commands aren't limited here, because their sandbox enforces the
/// limit, and a command that hits it is retried with a higher one. Such a retry isn't used for an
/// instruction, which writes the same output every time.
final class TaskOutputLimit {
  /// Unless the user set an output limit, a task may write the default limit or this multiple of
  /// its input, whichever is more. Well-compressed text can expand fiftyfold.
  private static final long MAX_EXPANSION_FACTOR = 100;

  private TaskOutputLimit() {}

  /// Returns the most bytes that one task of the job may write.
  ///
  /// @param readBytes in stage 0, the size of the task's input. In a later stage, the size of the
  ///   job's whole original input, because one task may write most of the output
  static long of(JobSpec spec, long readBytes) {
    return switch (spec.program()) {
      case Program.Instruction _ -> ofInstruction(spec.options().limits(), readBytes);
      case Program.Executable command -> ofCommand(command, spec.options().limits());
    };
  }

  /// The stages of a pipeline that run in the JVM have no sandbox. They get what a retry in one
  /// would.
  private static long ofCommand(Program.Executable command, TaskLimits limits) {
    return command.isExactCommand()
            && command.reduce().isEmpty()
            && limits.outputBytes() != TaskLimits.USUAL.outputBytes()
        ? limits.times(2).outputBytes()
        : Long.MAX_VALUE;
  }

  private static long ofInstruction(TaskLimits limits, long readBytes) {
    long asked = limits.outputBytes();
    return asked == TaskLimits.USUAL.outputBytes()
        ? Math.max(asked, expandedBytes(readBytes))
        : asked;
  }

  private static long expandedBytes(long readBytes) {
    return readBytes > Long.MAX_VALUE / MAX_EXPANSION_FACTOR
        ? Long.MAX_VALUE
        : readBytes * MAX_EXPANSION_FACTOR;
  }
}
