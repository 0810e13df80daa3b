package dev.millrace.worker.cut;

import dev.millrace.program.InputKind;
import dev.millrace.program.Segment;
import java.util.Map;
import java.util.Optional;

/// The part of one input file that a task passes to a shell command: the file's header, if it has
/// one, followed by a range of whole records.
///
/// @param segment the range of records
/// @param headerBytes the length of the input's header, which is sent before the records
/// @param kind the input's format, or empty if it wasn't detected
/// @param lines whether the input consists of lines. If so, its last line needs a line feed before
///   another input follows
/// @param needsOwnRun whether the command must be run separately for this slice, instead of on
///   several slices together
/// @param needsRun whether there is anything for the command to process
/// @param check verifies the slice's end, if that isn't certain to be a record boundary
public record InputSlice(
    Segment segment,
    int headerBytes,
    Optional<InputKind> kind,
    boolean lines,
    boolean needsOwnRun,
    boolean needsRun,
    Optional<RowCheck> check) {
  /// Returns the prefix that marks header lines, if the input is VCF or SAM and has a header.
  public Optional<HeaderLinePrefix> formatHeaderPrefix() {
    if (headerBytes == 0) {
      return Optional.empty();
    }
    return kind.map(
        Map.of(InputKind.VCF, HeaderLinePrefix.VCF, InputKind.SAM, HeaderLinePrefix.SAM)::get);
  }

  /// Whether the input's first records are in an earlier slice.
  public boolean continuesEarlierSlice() {
    return segment.offset() > headerBytes;
  }

  /// Returns a slice that contains only the input's header, without any records.
  public InputSlice onlyHeader() {
    Segment header = new Segment(segment.input(), segment.label(), 0, headerBytes);
    return new InputSlice(
        header, headerBytes, kind, lines, needsOwnRun, needsRun, Optional.empty());
  }

  public InputSlice withoutHeader() {
    return new InputSlice(segment, 0, kind, lines, needsOwnRun, needsRun, check);
  }

  public boolean csv() {
    return kind.equals(Optional.of(InputKind.CSV));
  }
}
