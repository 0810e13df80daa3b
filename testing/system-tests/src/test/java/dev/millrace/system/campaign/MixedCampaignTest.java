package dev.millrace.system.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Machine;
import dev.millrace.system.cluster.Machines;
import dev.millrace.system.cluster.Server;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Five nodes under all workloads and overlapping faults.
///
/// Properties: `millrace.campaign.seconds` (of faults), `millrace.seed`, `millrace.campaign.faults`
/// (only these kinds of [Fault], with commas), and `millrace.campaign.bug` (a [PlantedBug], with
/// which the test must fail).
@Tag("full")
@Timeout(value = 24, unit = TimeUnit.HOURS)
@Tag("needs:fuse")
@Tag("needs:gcc")
@Tag("needs:loop")
@Tag("needs:netns")
@Tag("needs:sandbox")
@Tag("cluster")
final class MixedCampaignTest {
  @Test
  void everyPromiseHoldsUnderOverlappingFaults(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path work)
      throws Exception {
    long seed = Long.getLong("millrace.seed", 1);
    Duration time = Duration.ofSeconds(Long.getLong("millrace.campaign.seconds", 120));
    String bug = System.getProperty("millrace.campaign.bug");
    String options = bug == null ? "" : PlantedBug.valueOf(bug).javaOptions(work);
    Path logs = Server.logs();
    var journal = new Journal(logs.resolve("campaign-events.log"));
    String run = "seed %d, logs in %s, disks in %s".formatted(seed, logs, work);
    journal.note(run);
    System.out.println(run);

    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        var machines = new Machines("campaign", 5, work)) {
      for (Machine machine : machines.all()) {
        machine.useJavaOptions(options);
        machine.disk().keepImage(work.resolve("disk-" + machine.number() + ".img"));
      }
      var faults = new FaultInjector(machines, journal, work);
      new Campaign(machines, faults, kinds(), Testbed.found(machines, http, journal))
          .run(time, new SplittableRandom(seed), logs.resolve("campaign-histories.log"));
    } catch (Exception | AssertionError e) {
      journal.violation("the campaign broke off: " + e);
      throw e;
    } finally {
      journal.note(journal.report());
      System.out.println(journal.report());
    }
    assertThat(journal.isClean()).as("%s: %s", run, journal.report()).isTrue();
  }

  private static List<Fault> kinds() {
    String names = System.getProperty("millrace.campaign.faults");
    return names == null
        ? List.of(Fault.values())
        : Stream.of(names.split(",", -1)).map(Fault::valueOf).toList();
  }
}
