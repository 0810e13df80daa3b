package dev.millrace.analysis.signal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.io.Output;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import dev.millrace.testkit.FuzzTarget;
import java.util.Arrays;
import java.util.List;

/// The input is an EDF or BDF file. It is only read, because an analysis would take most of the
/// time.
final class EdfFuzzTest extends FuzzTarget {

  @Override
  protected List<byte[]> samples() throws Exception {
    return List.of(
        Analysed.bytes("biosemi.bdf"), Arrays.copyOf(Analysed.bytes("sleep-study.edf"), 4096));
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    var reader = new EdfReader(Source.of("in.edf", input), _ -> {});
    try (var output = new Output(() -> {}, _ -> {})) {
      reader.readAnnotations(new AnnotationTable(output, reader.clock()));
    }
    if (reader.channels().isEmpty()) {
      return;
    }
    reader.read(
        new SignalReader.Frames() {
          @Override
          public void frame(double seconds, double[] values) {
            assertThat(seconds).isFinite().isNotNegative();
          }

          @Override
          public void reject(long count, String reason, String place) {
            assertThat(count).isPositive();
          }
        });
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof UnreadableTableException;
  }
}
