package dev.millrace.balancer.schedule;

import dev.millrace.model.JobSpec;
import dev.millrace.model.Program;
import dev.millrace.model.TaskLimits;

/// Limits how much one task may write, so that a small input can't fill the disks. Commands have
/// the same limit in their sandbox, and a command that hits it is retried with a higher one. An
/// instruction writes the same output every time.
final class TaskOutputLimit {
  /// Unless another limit was requested, a task may write at least this many times as much as it
  /// reads. Well-compressed text can expand fiftyfold.
  private static final long USUAL_FACTOR = 100;

  private TaskOutputLimit() {}

  /// @param readBytes the bytes that the task reads. For a later stage, pass the total of all its
  ///   tasks, because one task may write most of the output
  static long of(JobSpec spec, long readBytes) {
    return switch (spec.program()) {
      case Program.Instruction _ -> ofInstruction(spec.options().limits(), readBytes);
      case Program.Executable _ -> Long.MAX_VALUE;
    };
  }

  private static long ofInstruction(TaskLimits limits, long readBytes) {
    long asked = limits.outputBytes();
    return asked == TaskLimits.USUAL.outputBytes() ? Math.max(asked, saturated(readBytes)) : asked;
  }

  private static long saturated(long readBytes) {
    return readBytes > Long.MAX_VALUE / USUAL_FACTOR ? Long.MAX_VALUE : readBytes * USUAL_FACTOR;
  }
}
