package dev.millrace.program;

import dev.millrace.base.Bytes;
import dev.millrace.plugin.Split;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// An instruction with its arguments, ready to run over the pieces of one job. Immutable and
/// thread-safe, because many pieces run at the same time.
///
/// The answer must depend only on the arguments, and on the bytes and labels of the inputs. So a
/// piece can run again on any machine.
public interface Call {
  /// How the input may be cut. This depends only on the arguments. By default it is not cut.
  default Split split() {
    return new Split.WholeFile();
  }

  /// How the answers of the pieces are combined. This depends only on the arguments. By default
  /// they are concatenated.
  default Combine combine() {
    return new Combine.ConcatenateInOrder();
  }

  /// Returns false when the answer may also depend on the clock or on chance. It is then never
  /// reused.
  default boolean repeatable() {
    return true;
  }

  /// Returns this call with a way to start processes, for an instruction that needs one.
  default Call with(Subprocess.Runner runner) {
    return this;
  }

  /// Returns this call with the script of its job, for an instruction that runs one.
  default Call with(Script script) {
    return this;
  }

  /// The state that a piece would have if its inputs had other positions in the job. With it, a
  /// later job with the same inputs can reuse the piece instead of running it. Absent when this is
  /// not possible for the piece. If it is absent for the empty state, it is not possible for any
  /// piece. This is the default.
  ///
  /// A call that returns a state promises that its answer for whole inputs depends only on their
  /// bytes, their labels, and whether the job has one input or several. It must not depend on the
  /// positions of the inputs, on other inputs, or on how they were cut.
  ///
  /// @param by the difference between the new and the old position of each input
  default Optional<Bytes> moved(Bytes state, int by) {
    return Optional.empty();
  }

  /// Whether the answer for an input differs between a job with one input and a job with several.
  /// If it does not differ, the result for a single input can be reused when more inputs are added.
  default boolean tellsOneInputFromSeveral() {
    return true;
  }

  /// Whether one task must get all inputs, because they explain each other. [#split] must then be
  /// [Split.WholeFile].
  default boolean readsInputsTogether() {
    return false;
  }

  /// Whether the call reads each segment until [PieceInput#read] returns 0, and needs no length
  /// before that. With `--unpack`, such a call gets segments whose lengths are too large, and every
  /// other call costs one more pass over the input.
  default boolean readsUntilEnd() {
    return false;
  }

  /// Whether its answer is an archive of the inputs. Their labels are then distinct relative paths,
  /// the markers of folders are inputs too, and the answer depends on [PieceInput#attributes].
  default boolean archives() {
    return false;
  }

  /// The highest number of inputs that a job may have, 1 or more.
  default int mostInputs() {
    return Integer.MAX_VALUE;
  }

  /// The resources that this machine can't limit for the program, one word each. Always empty,
  /// except for programs that start processes.
  default List<String> notLimited() {
    return List.of();
  }

  /// A piece as a volunteer may see it. It has the same answer, and the same number of segments.
  /// Returns nothing when the piece must stay in the cluster.
  default Optional<PieceInput> forVolunteer(PieceInput input, TaskContext context)
      throws IOException {
    return Optional.of(input);
  }

  /// Identifies the behaviour of the native library that produces the output, if other builds of it
  /// may write different but equally valid bytes. Outputs from two machines can be compared only if
  /// their fingerprints are equal.
  default Optional<String> libraryFingerprint() {
    return Optional.empty();
  }

  /// Processes one piece. The memory use must be limited, whatever the size of the piece. So read a
  /// part, process it, and write the result before reading more.
  ///
  /// @param output receives this piece's part of the answer. Use it only on the task's thread and
  ///   until the task ends. Do not write to it when answers are aggregated. When the answer
  ///   consists of files, begin a file first. You need not flush or close it
  /// @return the state that the combining step needs from this piece, at most 1 MiB. [Bytes#EMPTY]
  ///   when it needs nothing, and when the answer consists of files
  /// @throws dev.millrace.base.MillraceException BAD_INPUT when the instruction can't process the
  ///   input. The job fails with this message, which names the input
  /// @throws IOException from `output`
  Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException;
}
