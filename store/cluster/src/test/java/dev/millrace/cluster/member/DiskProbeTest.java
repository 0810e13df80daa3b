package dev.millrace.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.SettableClock;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskProbeTest {
  @Test
  void aHungOrSteadilySlowDiskCountsAndABusyMomentDoesNot(@TempDir Path folder) {
    var clock = new SettableClock(0);
    Deque<Runnable> syncs = new ArrayDeque<>();
    var probe =
        new DiskProbe(
            List.of(folder, folder, folder.resolve("absent")), _ -> syncs.remove().run(), clock);
    List<Boolean> lasting = new ArrayList<>();
    for (int millis : List.of(4000, 4000, 10, 2000, 2000, 2000, 10)) {
      syncs.add(() -> clock.advanceMillis(millis));
      probe.step();
      lasting.add(probe.latency().lasting());
    }
    assertThat(lasting).containsExactly(false, false, false, false, false, true, false);

    syncs.add(() -> {
      clock.advanceMillis(DiskProbe.HUNG_AFTER.toMillis());
      assertThat(probe.dataDirectoryIsHung()).isTrue();
      assertThat(probe.withProbedSlowDisk(Map.of()))
          .containsEntry(folder.toString(), DiskProbe.HUNG_AFTER);
    });
    probe.step();
    assertThat(syncs).isEmpty();
    assertThat(probe.dataDirectoryIsHung()).isFalse();
  }
}
