package dev.millrace.instructions.pipeline;

import dev.millrace.base.Bytes;
import dev.millrace.program.Stage;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;

/// A last stage that has a single task.
record LastStage(Work work, boolean readsJobInput) implements Stage {
  interface Work {
    void run(StageInput input, OutputStream output, TaskContext context) throws IOException;
  }

  LastStage(Work work) {
    this(work, /* readsJobInput= */ false);
  }

  @Override
  public int tasks() {
    return 1;
  }

  @Override
  public boolean last() {
    return true;
  }

  @Override
  public Bytes run(int task, StageInput input, OutputStream output, TaskContext context)
      throws IOException {
    work.run(input, output, context);
    return Bytes.EMPTY;
  }
}
