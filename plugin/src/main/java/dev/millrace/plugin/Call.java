package dev.millrace.plugin;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// An instruction together with its options, ready to run. A call is either a [Filter] or a
/// [Summary]. Millrace cuts a job's input into *pieces*, and runs the call on many of them at once,
/// each on its own thread, so a call must be immutable.
///
/// The result must depend only on the options, and on the bytes and labels of the inputs. Millrace
/// may run a piece again, possibly on another machine, and may reuse a result.
///
/// Use little memory, however large a piece or a line is, because a node has 256 MiB of heap for
/// everything. Read a buffer, process it, write the output, and then read the next one. Don't catch
/// exceptions from reading or writing: the piece has failed, whatever your code does next.
public sealed interface Call {
  /// Where the input may be cut into pieces.
  Split split();

  /// A call that writes output for each piece. The job's result is the concatenation of those
  /// outputs, in order. Users can read the start of the result while later pieces are still
  /// running.
  non-sealed interface Filter extends Call {
    /// Writes the output for one piece.
    ///
    /// @param answer the output stream. Use it only on this thread, and only until this method
    ///   returns. You don't need to flush or close it
    /// @throws InstructionException if the input is invalid. The job fails with this message
    /// @throws IOException if reading or writing fails
    void run(Piece piece, OutputStream answer) throws IOException;
  }

  /// A call that reduces each piece to a state, and then combines all states into the result.
  non-sealed interface Summary extends Call {
    /// Computes the state of one piece.
    ///
    /// @return the state, in any format and of up to 1 MiB. The same piece must always produce the
    ///   same state
    /// @throws InstructionException if the input is invalid. The job fails with this message
    /// @throws IOException if reading fails
    byte[] run(Piece piece) throws IOException;

    /// Writes the result. This method runs once, after all pieces have finished.
    ///
    /// @param inputs all inputs of the job, in the user's order
    /// @param states the state of each piece, in the order of the pieces
    /// @param answer the output stream. Use it only on this thread, and only until this method
    ///   returns
    /// @throws InstructionException if no result can be produced. The job fails with this message
    /// @throws IOException if writing fails
    void answer(List<Input> inputs, List<byte[]> states, OutputStream answer) throws IOException;
  }

  /// One input of a job.
  ///
  /// @param label the name to use for the input in the result; may be empty
  record Input(String label, long sizeBytes) {}
}
