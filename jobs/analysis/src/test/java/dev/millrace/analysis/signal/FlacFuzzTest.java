package dev.millrace.analysis.signal;

import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import dev.millrace.testkit.FuzzTarget;
import java.util.List;

/// The input is a FLAC stream.
final class FlacFuzzTest extends FuzzTarget {

  @Override
  protected List<byte[]> samples() throws Exception {
    return List.of(
        Analysed.bytes("sine-8.flac"),
        Analysed.bytes("sine-16.flac"),
        Analysed.bytes("sine-24.flac"));
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    var decoder = new FlacDecoder(Source.of("in.dat", input), 1 << 14);
    for (int length = decoder.nextBlock(); length > 0; length = decoder.nextBlock()) {
      decoder.sample(decoder.channels() - 1, length - 1);
    }
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof UnreadableTableException;
  }
}
