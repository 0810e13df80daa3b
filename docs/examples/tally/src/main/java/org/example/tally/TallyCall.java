package org.example.tally;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.plugin.Call;
import dev.millrace.plugin.Piece;
import dev.millrace.plugin.Segment;
import dev.millrace.plugin.Split;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/// One invocation of `tally`, with its options. Millrace splits the input into *pieces*, and calls
/// [#run] for each piece to count its values. It then passes all the results (the *states*) to
/// [#answer], which adds them up. Immutable, because many pieces run at once.
///
/// @param field the number of the field to count, starting at 1
record TallyCall(int field, byte delimiter) implements Call.Summary {
  /// The size of the read buffer in bytes. The input is streamed, so memory use doesn't grow with
  /// the size of a piece.
  private static final int BUFFER = 1 << 18;

  /// Millrace cuts the input after line feeds, so that a piece holds whole lines.
  @Override
  public Split split() {
    return new Split.Lines();
  }

  @Override
  public byte[] run(Piece piece) throws IOException {
    Counts counts = new Counts();
    byte[] buffer = new byte[BUFFER];
    for (Segment segment : piece.segments()) {
      FieldScanner scanner = new FieldScanner(field, delimiter, segment.label(), counts);
      InputStream input = segment.open();
      for (int count = input.read(buffer); count > 0; count = input.read(buffer)) {
        scanner.scan(buffer, count);
      }
      scanner.end();
    }
    return counts.toState();
  }

  @Override
  public void answer(List<Input> inputs, List<byte[]> states, OutputStream answer)
      throws IOException {
    Counts all = new Counts();
    for (byte[] state : states) {
      all.addState(state);
    }
    for (Counts.Row row : all.rows()) {
      answer.write(String.format("%7d %s\n", row.count(), row.value()).getBytes(ISO_8859_1));
    }
  }
}
