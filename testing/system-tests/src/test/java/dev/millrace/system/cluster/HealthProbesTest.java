package dev.millrace.system.cluster;

import dev.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// MinIO's health checks, and the API's own, at one gateway, while the other machines fail.
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("needs:curl")
@Tag("needs:loop")
@Tag("needs:netns")
@Tag("cluster")
final class HealthProbesTest {
  @TempDir Path work;

  @Test
  void theProbesFollowTheMajorityOfTheMasters() throws Exception {
    try (Machines machines = new Machines("health-probes", 3, work)) {
      Cluster cluster = machines.found("master,storage,gateway");
      Machine asked = machines.leader();
      List<Machine> others = machines.others(asked);
      awaitStatuses(cluster, asked, "200 200 200 200 200 ");

      others.getFirst().kill();
      awaitStatuses(cluster, asked, "200 200 200 412 200 ");

      others.getLast().kill();
      awaitStatuses(cluster, asked, "200 503 503 412 503 ");

      others.getLast().start();
      awaitStatuses(cluster, asked, "200 200 200 412 200 ");
    }
  }

  private static void awaitStatuses(Cluster cluster, Machine asked, String wanted)
      throws Exception {
    String script =
        "curl -s --noproxy '*' -w '%{http_code} ' 'http://"
            + asked.api().getHost()
            + ":9000/minio/health/{live,ready,cluster,cluster?maintenance=true}';"
            + " curl -sk --noproxy '*' -o /dev/null -w '%{http_code} ' "
            + asked.api().resolve("/health/ready");
    Await.until(wanted, () -> cluster.cli().shell(script).out(), wanted::equals);
  }
}
