package dev.millrace.worker;

import dev.millrace.base.Bytes;
import dev.millrace.base.Limits;
import dev.millrace.content.ContentWriter;
import dev.millrace.model.task.TaskOrder;
import dev.millrace.wire.task.ReductionResult;

/// The output of a reduction, the final task that merges the other tasks' partial results into the
/// job's whole result. It is stored like any other file: with its MD5, and inline in the catalog if
/// it is small.
final class ReducedOutput extends TaskOutput {
  private final ContentWriter writer;

  ReducedOutput(ContentWriter writer, TaskOrder order, LocalAttempt attempt) {
    super(order, attempt);
    this.writer = writer;
  }

  @Override
  void writeChecked(byte[] source, int offset, int length) {
    writer.write(source, offset, length);
  }

  /// Checks for cancellation, so that a cancelled reduction stops even if it writes nothing.
  @Override
  public void flush() {
    attempt.check();
  }

  @Override
  boolean finishesWithoutWaiting() {
    return writtenBytes() <= Limits.INLINE_BYTES;
  }

  @Override
  Part finish(Bytes state) {
    // `true` marks this as the version's last piece, since a reduction writes the whole result.
    ContentWriter.Written written = writer.finish(true);
    ReductionResult reductionResult =
        new ReductionResult(written.sizeBytes(), written.md5().orElseThrow(), written.content());
    return new Part(reductionResult.output(), reductionResult.state());
  }

  @Override
  public void close() {
    writer.abort();
  }
}
