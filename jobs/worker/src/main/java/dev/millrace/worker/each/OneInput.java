package dev.millrace.worker.each;

import dev.millrace.model.FileAttributes;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.StoredFile;
import java.util.List;

/// Presents one whole input file of a task as if it were the job's only input. This is needed for
/// `--each`, which runs the program separately on each file, although one task may cover several.
/// `piece` is the task's entire input, and `actualSegment` is the file's place in it.
final class OneInput implements PieceInput {
  private final PieceInput piece;
  private final Segment actualSegment;
  private final List<Segment> presentedSegments;

  OneInput(PieceInput piece, Segment actualSegment) {
    this.piece = piece;
    this.actualSegment = actualSegment;
    this.presentedSegments =
        List.of(new Segment(0, actualSegment.label(), 0, actualSegment.lengthBytes()));
  }

  @Override
  public List<Segment> segments() {
    return presentedSegments;
  }

  @Override
  public long sizeBytes() {
    return actualSegment.lengthBytes();
  }

  @Override
  public int read(Segment segment, long position, byte[] target, int offset, int length) {
    return piece.read(actualSegment, position, target, offset, length);
  }

  @Override
  public int readInput(Segment segment, long position, byte[] target, int offset, int length) {
    return piece.readInput(actualSegment, position, target, offset, length);
  }

  @Override
  public FileAttributes attributes(Segment segment) {
    return piece.attributes(actualSegment);
  }

  @Override
  public StoredFile file(Segment segment) {
    return piece.file(actualSegment);
  }
}
