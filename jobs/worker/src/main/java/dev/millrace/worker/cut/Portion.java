package dev.millrace.worker.cut;

import dev.millrace.program.InputKind;
import dev.millrace.program.Segment;
import java.util.Map;
import java.util.Optional;

/// What a command gets of one input.
///
/// @param segment whole records
/// @param headerBytes the length of the input's header, which comes before them
/// @param kind absent when the input was not looked at
/// @param lines whether it consists of lines. Its last one then needs a line feed before another
///   input
/// @param alone whether it needs a run of its own
/// @param needsRun whether the command has anything to do with it
/// @param check confirms its end, when that is not certain
public record Portion(
    Segment segment,
    int headerBytes,
    Optional<InputKind> kind,
    boolean lines,
    boolean alone,
    boolean needsRun,
    Optional<RowCheck> check) {
  /// The mark of its header lines, when it is VCF or SAM with a header.
  public Optional<HeaderMark> format() {
    if (headerBytes == 0) {
      return Optional.empty();
    }
    return kind.map(Map.of(InputKind.VCF, HeaderMark.VCF, InputKind.SAM, HeaderMark.SAM)::get);
  }

  /// Whether another portion has the first records of its input.
  public boolean continues() {
    return segment.offset() > headerBytes;
  }

  /// The header of its input, without any records.
  public Portion onlyHeader() {
    Segment header = new Segment(segment.input(), segment.label(), 0, headerBytes);
    return new Portion(header, headerBytes, kind, lines, alone, needsRun, Optional.empty());
  }

  public Portion withoutHeader() {
    return new Portion(segment, 0, kind, lines, alone, needsRun, check);
  }

  public boolean csv() {
    return kind.equals(Optional.of(InputKind.CSV));
  }
}
