package dev.millrace.worker;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.task.StepReport;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.program.TaskContext;
import dev.millrace.wire.task.StepTable;
import dev.millrace.worker.data.TaskData;
import dev.millrace.worker.executable.StepCall;
import dev.millrace.worker.step.StepRun;
import dev.millrace.worker.step.StepWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The output of a task that runs a workflow step: the command's standard streams and the files
/// that it changed, which a [StepReport] describes.
final class StepOutput extends TaskOutput {
  private final StepRun step;
  private final TaskData data;
  private final StepWriter writer;
  private @Nullable StepReport report;

  StepOutput(StepCall call, TaskData data, TaskOrder order, LocalAttempt attempt) {
    super(order, attempt);
    this.step = new StepRun(call, order);
    this.data = data;
    this.writer = new StepWriter(data, order, attempt::check);
  }

  /// Runs the step. Everything that it wrote is durable afterwards.
  void run(LogTail stdout, TaskContext context) {
    report = step.execute(data, writer, stdout::add, context);
  }

  @Override
  void writeChecked(byte[] source, int offset, int length) {
    throw new IllegalStateException("bug: a step wrote to its task's output");
  }

  /// Always true, because nothing is left to wait for once [#run] has returned.
  @Override
  boolean finishesWithoutWaiting() {
    return true;
  }

  @Override
  Part finish(Bytes state) {
    StepReport finished = Objects.requireNonNull(report);
    Bytes table = StepTable.write(finished);
    if (table.length() > StepReport.MAX_BYTES) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "step: the list of its changes is larger than the %s allowed: change fewer files in one step"
              .formatted(ByteUnits.format(StepReport.MAX_BYTES)));
    }
    writer.keep(finished);
    return new Part(finished.manifest(), table);
  }

  @Override
  public void close() {
    writer.close();
  }
}
