package dev.millrace.erasure;

/// Multiplies shards by a fixed matrix: byte i of output r is the sum over all inputs c of the
/// matrix' entry (r, c) times byte i of input c. Immutable and thread-safe.
sealed interface Coding permits ScalarCoding, VectorCoding {
  /// The fastest implementation that this JVM and this processor support.
  static Coding of(CodingMatrix matrix) {
    return VectorModule.USABLE ? new VectorCoding(matrix) : new ScalarCoding(matrix);
  }

  /// Overwrites the outputs.
  ///
  /// @param inputs as many as the matrix has columns
  /// @param outputs as many as it has rows, none of them an input
  /// @param offset of the first byte, the same in all shards
  void apply(byte[][] inputs, byte[][] outputs, int offset, int length);
}
