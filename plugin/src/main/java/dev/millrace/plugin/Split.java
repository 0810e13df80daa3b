package dev.millrace.plugin;

/// Specifies where Millrace may cut a job's concatenated inputs into pieces. Within these rules,
/// the positions of the cuts depend on the size of the inputs, the machine and its load, so the
/// result must not depend on them. Later releases may add cases, so plug-ins must not use this type
/// in a `switch`.
public sealed interface Split {
  /// The inputs may be cut anywhere. A piece may contain the end of one input and the beginning of
  /// the next one.
  ///
  /// @param leastBytes the smallest useful piece. Smaller pieces are avoided where possible. Values
  ///   outside 1 to 256 MiB are replaced by the nearer limit
  record Bytes(long leastBytes) implements Split {}

  /// The inputs may be cut after a line feed. A line is never cut. It belongs to the piece in which
  /// it begins. The last line need not end with a line feed. When no line of an input begins in a
  /// piece, the segment for this input has 0 bytes.
  record Lines() implements Split {}

  /// The inputs may be cut after a line that begins with a given text. A record is never cut. The
  /// rest of the input after the last such line is a record, too.
  ///
  /// @param end the beginning of the last line of each record
  record Records(String end) implements Split {}

  /// The inputs may be cut only where one of them ends. A piece may contain several inputs, and an
  /// input may have any size.
  record WholeFile() implements Split {}
}
