package dev.millrace.analysis.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.vitals.Cells;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReadingSortTest {
  @Test
  void runsOfSeveralLevelsAreMerged() throws IOException {
    var random = new Random(7);
    List<Reading> readings = new ArrayList<>();
    List<Reading> sorted = new ArrayList<>();
    try (Output output = new Output(() -> {}, _ -> {})) {
      var sort = new ReadingSort(Reading.order(false), output, 1000);
      for (int line = 0; line < 10_000; line++) {
        var cell = new Cells.Cell(line % 256, Cells.State.VALUE, random.nextDouble(), "");
        String label = line % 1000 == 0 ? "€".repeat(20_000) : "k";
        readings.add(
            new Reading(
                new Reading.Series("p" + random.nextInt(3), List.of(label)),
                random.nextInt(2),
                random.nextInt(500),
                line,
                Cells.of(List.of(cell))));
        sort.add(readings.getLast());
      }
      sort.finish(sorted::add);
    }
    readings.sort(Reading.order(false));
    assertThat(sorted).isEqualTo(readings);
  }
}
