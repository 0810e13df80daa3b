package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import dev.millrace.testkit.FuzzTarget;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// The input is the header of a WFDB record, which is analysed. Any bytes are valid samples.
final class WfdbFuzzTest extends FuzzTarget {
  private static final String SEGMENT = "s 1 200 100\nd 24 1000/mV 24 0 0 0 0 II\n";

  private final byte[] data;
  private final byte[] flac;

  WfdbFuzzTest() throws IOException {
    data = Arrays.copyOf(Analysed.bytes("format-24.dat"), 600);
    flac = Analysed.bytes("sine-8.flac");
  }

  @Override
  protected List<byte[]> samples() throws Exception {
    return texts(
        SEGMENT,
        "r 2 250 100 10:00:00 01/02/2020\nd 212 200(3)/mV 12 0 0 0 0 II\nd 212x2:1 10/mmHg\n",
        "r 2 1\nd 80+4 1(-128)/bpm 8 0 0 0 0 HR\ne 8 1/% 8 0 90 0 0 Level\n",
        "r 2 100 90\nd 310\ne 311\n",
        "r 2 100\nf 508\nf 508\n",
        "r/3 1 200 250\ns 100\n~ 50\ns 100\n");
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    Analysed.of(
        Source.of("r.hea", input),
        Source.of("s.hea", SEGMENT.getBytes(UTF_8)),
        Source.of("d", data),
        Source.of("e", data),
        Source.of("f", flac));
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof UnreadableTableException || e instanceof AmbiguousFileException;
  }
}
