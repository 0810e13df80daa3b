package dev.millrace.worker;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.model.task.ReductionInput;
import dev.millrace.program.Combine;
import dev.millrace.program.Stage;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/// The last stage of an aggregating job such as `count`. A single task writes the result from the
/// partial results (states) that the first stage's tasks returned.
record ReductionStage(Combine.Reduction reduction, ReductionInput job) implements Stage {
  private static final int BUFFER_BYTES = (int) (64 * ByteUnits.KIB);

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
    List<Combine.InputFile> files = new ArrayList<>();
    for (int i = 0; i < job.labels().size(); i++) {
      files.add(new Combine.InputFile(job.labels().get(i), job.sizesBytes().get(i)));
    }
    OutputStream result = new BufferedOutputStream(output, BUFFER_BYTES);
    reduction.reduce(files, input.parts(), result);
    result.flush();
    return Bytes.EMPTY;
  }
}
