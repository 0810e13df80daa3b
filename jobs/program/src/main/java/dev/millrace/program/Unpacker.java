package dev.millrace.program;

/// An instruction that can decompress the inputs of other programs. Thread-safe.
public interface Unpacker {
  /// Begins to decompress an input. A task has one reader at a time: the next call ends this one.
  /// It does not use [TaskContext#buffer].
  ///
  /// @param segment a whole input with gzip or zstd data
  Reader open(PieceInput input, Segment segment, TaskContext context);

  /// The decompressed bytes of one input, in order. It needs no closing.
  interface Reader {
    /// Reads the next bytes.
    ///
    /// @param length 1 or more
    /// @return the number of bytes that were read: 1 to `length`, or 0 at the end
    /// @throws dev.millrace.base.MillraceException BAD_INPUT for damaged data, and what
    ///   [PieceInput#read] throws
    int read(byte[] target, int offset, int length);
  }
}
