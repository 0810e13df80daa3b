package dev.millrace.cluster.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.cluster.ResourceSample;
import dev.millrace.model.cluster.ResourceSample.IoRate;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResourceSamplerTest {
  private final SettableClock clock = new SettableClock(1_000_000_000);
  private final Path root;
  private final ResourceSampler sampler;
  private long seconds;
  private long busyTicks;

  ResourceSamplerTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.sampler = new ResourceSampler(root, () -> 3, clock);
    for (String folder :
        List.of("proc/net", "sys/block/sda/device", "sys/block/sda/dev", "sys/block/dm-0/dev")) {
      Files.createDirectories(root.resolve(folder));
    }
  }

  private void run(long duration, int cpuPercent) throws IOException {
    clock.advanceMillis(duration * 1000);
    seconds += duration;
    busyTicks += duration * cpuPercent;
    write(
        "stat", "cpu  %s 0 0 0 %s 0 0 0 %1$s 0\n".formatted(busyTicks, 100 * seconds - busyTicks));
    write("meminfo", "MemTotal:  8 kB\nMemFree:  1 kB\nMemAvailable:  5 kB\nBuffers: 2 kB\n");
    String io = " 1 0 %s 0 1 0 %s 0\n".formatted(seconds, 2 * seconds);
    write("diskstats", " 8 0 sda" + io + " 8 1 sda1" + io + " 253 0 dm-0" + io);
    write("net/dev", "a\nb\n eth0: %s 0 0 0 0 0 0 0 %s\n".formatted(7 * seconds, 9 * seconds));
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(root.resolve("proc").resolve(file), text);
  }

  @Test
  void liveReadingsDoNotChangeTheAveragesInTheHistory() throws IOException {
    run(100, 5);
    sampler.step();
    run(5, 80);
    assertThat(sampler.report(0).current())
        .hasValue(
            new ResourceSample(
                clock.currentMillis(), 80, 3072, 8192, new IoRate(512, 1024), new IoRate(7, 9), 3));
    run(5, 20);
    sampler.step();
    var report = sampler.report(60);
    assertThat(report.current().map(ResourceSample::cpuPercent)).hasValue(20);
    assertThat(report.history()).extracting(ResourceSample::cpuPercent).containsExactly(50);
    var codec = ClusterResources.REPORT.response();
    assertThat(codec.read(codec.write(report))).isEqualTo(report);
  }

  @Test
  void theHistoryCoversAnHour() throws IOException {
    for (int step = 0; step < 20; step++) {
      run(600, step);
      sampler.step();
    }
    assertThat(sampler.report(Long.MAX_VALUE).history())
        .extracting(ResourceSample::cpuPercent)
        .containsExactly(14, 15, 16, 17, 18, 19);
    assertThat(sampler.report(700).history()).hasSize(2);
    assertThat(sampler.report(0).history()).isEmpty();
  }

  @Test
  void unreadableCountersAreUnknownInsteadOfZero() {
    sampler.step();
    clock.advanceMillis(10_000);
    sampler.step();
    assertThat(sampler.report(60))
        .isEqualTo(new ResourceSampler.Report(Optional.empty(), List.of()));
  }
}
