package dev.millrace.program;

import dev.millrace.model.TaskResult;
import java.util.List;

/// The input of a task in a later [Stage] of a job, which is the output of all tasks of the
/// previous stage. Only the task's thread may use it.
public interface StageInput {
  /// The results of the previous stage, in order.
  List<TaskResult> parts();

  /// Opens all of the job's input as one piece, for a stage that [Stage#readsJobInput].
  default PieceInput jobInput() {
    throw new IllegalStateException("bug: this stage has no access to the job's input");
  }

  /// Reads verified bytes from the output of one task of the previous stage. Large sequential reads
  /// are fastest, because a read at any other position costs at least one frame (128 KiB). This
  /// method also checks for cancellation and updates the task's progress.
  ///
  /// @param part the index in [#parts]
  /// @param position the offset within that part
  /// @return the number of bytes read: 1 to `length`, or 0 at the end of the part
  /// @throws dev.millrace.base.MillraceException CANCELLED, CORRUPT_DATA, IO_ERROR or another read
  ///   error
  int read(int part, long position, byte[] target, int offset, int length);
}
