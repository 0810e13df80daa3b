package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.Source;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Rows that are processed in columns give the same files as rows that are read one by one, which a
/// space after their last cell enforces. `-Dmillrace.seeds=N` tries more tables.
@Tag("slow")
final class EvenRowsTest {
  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("millrace.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void columnsAndSingleRowsGiveTheSameFiles(long seed) {
    List<String> rows = rows(new SplittableRandom(seed), seed % 4 != 3);
    Template template = BuiltIn.findByName(seed % 3 == 0 ? "daily-life" : "standard").orElseThrow();
    String header = "Time,Patient,HR," + (seed % 2 == 0 ? "PULSE" : "BPSys") + ",RESP,SpO2\n";
    Result together =
        Result.of(
            Source.of("in.csv", (header + String.join("\n", rows)).getBytes(UTF_8)), template);
    Result single =
        Result.of(
            Source.of("in.csv", (header + String.join(" \n", rows)).getBytes(UTF_8)), template);
    assertThat(together.report().failure()).isEmpty();
    assertThat(together.files().keySet()).isEqualTo(single.files().keySet());
    single
        .files()
        .forEach((name, content) ->
            assertThat(content.equals(together.files().get(name))).as(name).isTrue());
  }

  /// Generates wandering signs with episodes, loose sensors, gaps, duplicates and steps back.
  private static List<String> rows(SplittableRandom random, boolean dates) {
    List<String> rows = new ArrayList<>();
    double[] usual = {90, 98, 20, 93};
    for (String person : List.of("P2", "P1", "P2")) {
      int step = List.of(1, 2, 15).get(random.nextInt(3));
      long second = random.nextInt(20_000);
      double[] values = usual.clone();
      @Nullable String[] fixed = new String[usual.length];
      for (int i = 0, count = random.nextInt(6000); i < count; i++) {
        second += random.nextInt(1500) == 0 ? step * random.nextLong(-Math.min(i, 100), 300) : step;
        var row = new StringBuilder((dates ? Result.at(second) : second) + "," + person);
        for (int sign = 0; sign < values.length; sign++) {
          if (i / 600 != 3) {
            values[sign] +=
                random.nextGaussian() * (sign < 2 ? 2 : 0.5) + (usual[sign] - values[sign]) / 80;
            if (random.nextInt(fixed[sign] == null ? 900 : 40) == 0) {
              fixed[sign] =
                  fixed[sign] == null
                      ? List.of("0", "", "NaN", "255", "999").get(random.nextInt(5))
                      : null;
            }
          }
          row.append(',')
              .append(
                  fixed[sign] != null
                      ? fixed[sign]
                      : sign == 0
                          ? "" + Math.round(100 * values[sign]) / 100.0
                          : "" + Math.round(values[sign]));
        }
        rows.addAll(Collections.nCopies(random.nextInt(150) == 0 ? 2 : 1, row.toString()));
      }
    }
    return rows;
  }
}
