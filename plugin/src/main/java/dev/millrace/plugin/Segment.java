package dev.millrace.plugin;

import java.io.InputStream;

/// The part of one input file that belongs to a [Piece], the portion of a job's input that one run
/// of a plug-in processes. The threading rules of [Piece] apply.
public interface Segment {
  /// The 0-based index of the input in the job.
  int input();

  /// The name to use for the input in the result; may be empty.
  String label();

  /// The position of the first byte of the segment within the input, from 0.
  long offset();

  /// The number of bytes. It is 0 for an empty input, and when no line or record begins here.
  long lengthBytes();

  /// Opens the segment for reading, from its first byte. Large reads are fastest. You need not read
  /// it to the end, and need not close it. Reading throws when the job was cancelled, or when the
  /// stored bytes are damaged.
  InputStream open();

  /// Opens the whole input for reading, from its first byte. Use it to read a header that explains
  /// the rest of the input. Bytes read here don't count as progress of the job.
  InputStream openInput();
}
