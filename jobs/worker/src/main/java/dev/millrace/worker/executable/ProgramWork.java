package dev.millrace.worker.executable;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.program.ExternalWork;
import dev.millrace.sandbox.RunningProgram;

/// A program as its task's external work: its time is charged to the task, and it pauses while the
/// task has no slot. Where the machine can't stop programs it goes on.
record ProgramWork(RunningProgram running) implements ExternalWork {
  @Override
  public long cpuNanos() {
    return running.cpuNanos();
  }

  @Override
  public long memoryBytes() {
    return running.memoryBytes();
  }

  @Override
  public long memoryPeakBytes() {
    return running.memoryPeakBytes();
  }

  @Override
  public void suspend() {
    Failures.tolerating(ErrorCode.UNAVAILABLE, running::pause);
  }

  @Override
  public void resume() {
    Failures.tolerating(ErrorCode.UNAVAILABLE, running::resume);
  }
}
