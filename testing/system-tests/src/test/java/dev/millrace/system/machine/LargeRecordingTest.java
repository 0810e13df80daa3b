package dev.millrace.system.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A table that is larger than the heap is sorted and analysed.
@Tag("full")
@Tag("optimized")
final class LargeRecordingTest {
  private static final int HEAP_MIB = 128;
  private static final int ROWS = 1_500_000;
  private static final int REPEATED = 1000;

  @TempDir Path work;

  @Test
  void itsLastRowsRepeatItsFirstAndALateTextIsReported() throws Exception {
    Path table = work.resolve("large.csv");
    String note = "a remark of the nurse that is repeated in every row and makes it long enough";
    try (Writer out = Files.newBufferedWriter(table)) {
      out.write("Time [s],HR,SpO2,Note\n");
      for (int line = 2; line < ROWS + REPEATED + 2; line++) {
        long second = (line - 2) * 7919L % ROWS;
        out.write(second + "," + (line == 300_000 ? "off" : "60.5") + ",97," + note + "\n");
      }
    }
    assertThat(Files.size(table)).isGreaterThan(HEAP_MIB << 20);

    Cli.Result result =
        Cli.of(work.resolve("home"), work)
            .run(
                Map.of("MILLRACE_JAVA_OPTS", "-Xmx" + HEAP_MIB + "m"),
                "analyse",
                "large.csv",
                "-o",
                "out");

    assertThat(result.status()).as(result.err()).isZero();
    JsonNode report = new ObjectMapper().readTree(work.resolve("out/large/report.json").toFile());
    assertThat(report.get("kept").asLong()).isEqualTo(ROWS);
    assertThat(report.get("duplicates").asLong()).isEqualTo(REPEATED);
    assertThat(report.at("/channels/HR/count").asLong()).isEqualTo(ROWS - 1);
    assertThat(report.get("warnings").toString()).contains("line 300000: 'off'");
    assertThat(Files.size(work.resolve("out/large/cleaned.csv"))).isGreaterThan(HEAP_MIB << 20);
  }
}
