package dev.millrace.analysis.job;

import dev.millrace.analysis.template.Template;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A task's input with the recording's files replaced by their redacted form, which may be sent to
/// a volunteer (a PC outside the cluster that contributes CPU time). See [Redaction].
///
/// @param segments the parts of the input. Each is a whole file, so an offset within a segment (for
///   `read`) is also the offset within its file (for `readInput`)
/// @param files one redacted file for each input segment
record RedactedInput(List<Segment> segments, List<Source> files) implements PieceInput {
  /// Redacts a recording, or returns nothing if it must stay in the cluster.
  static Optional<PieceInput> of(
      List<Segment> segments, List<Source> files, Template template, Runnable cancellationCheck)
      throws IOException {
    return Redaction.redact(files, template, Long.MAX_VALUE, cancellationCheck)
        .map(redacted -> new RedactedInput(segments, redacted));
  }

  @Override
  public int read(Segment segment, long position, byte[] target, int offset, int length) {
    return files.get(segments.indexOf(segment)).read(position, target, offset, length);
  }

  @Override
  public int readInput(Segment segment, long position, byte[] target, int offset, int length) {
    return read(segment, position, target, offset, length);
  }
}
