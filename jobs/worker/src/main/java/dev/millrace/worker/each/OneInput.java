package dev.millrace.worker.each;

import dev.millrace.model.FileAttributes;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.StoredFile;
import java.util.List;

/// Presents one whole input file of a task as if it were the job's only input, for `--each`.
final class OneInput implements PieceInput {
  private final PieceInput piece;
  private final Segment real;
  private final List<Segment> shown;

  OneInput(PieceInput piece, Segment real) {
    this.piece = piece;
    this.real = real;
    this.shown = List.of(new Segment(0, real.label(), 0, real.lengthBytes()));
  }

  @Override
  public List<Segment> segments() {
    return shown;
  }

  @Override
  public long sizeBytes() {
    return real.lengthBytes();
  }

  @Override
  public int read(Segment segment, long position, byte[] target, int offset, int length) {
    return piece.read(real, position, target, offset, length);
  }

  @Override
  public int readInput(Segment segment, long position, byte[] target, int offset, int length) {
    return piece.readInput(real, position, target, offset, length);
  }

  @Override
  public FileAttributes attributes(Segment segment) {
    return piece.attributes(real);
  }

  @Override
  public StoredFile file(Segment segment) {
    return piece.file(real);
  }
}
