package dev.millrace.wire.task;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.TaskResult;
import dev.millrace.model.task.StepReport;
import dev.millrace.wire.catalog.StepCodec;
import dev.millrace.wire.proto.StepReportRow;

/// Encodes a [StepReport], which lists what a workflow step did, as the `state` field of its task's
/// result. The result's output must be the chunks that the report lists (its manifest).
public final class StepTable {
  private StepTable() {}

  public static Bytes write(StepReport report) {
    return Bytes.copyOf(StepCodec.write(report).toByteArray());
  }

  /// Reads the report in a result.
  ///
  /// @throws MillraceException if the state is damaged or doesn't match the output
  public static StepReport read(TaskResult result) {
    try {
      return StepCodec.read(StepReportRow.parseFrom(result.state().toArray()), result.output());
    } catch (InvalidProtocolBufferException e) {
      throw new MillraceException(
          ErrorCode.CORRUPT_CATALOG,
          "catalog: a step's report can't be read: run the step again",
          e);
    }
  }
}
