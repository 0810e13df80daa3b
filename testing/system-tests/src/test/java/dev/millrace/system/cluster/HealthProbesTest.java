package dev.millrace.system.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// MinIO's health checks at one gateway, while the other machines fail.
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class HealthProbesTest {
  @TempDir Path work;

  @Test
  void theProbesFollowTheMajorityOfTheMasters() throws Exception {
    try (Machines machines = new Machines("health-probes", 3, work)) {
      Cluster cluster = machines.found("master,storage,gateway");
      Machine asked = machines.leader();
      List<Machine> others = machines.others(asked);
      awaitStatuses(cluster, asked, "200 200 200 200 ");

      others.getFirst().kill();
      awaitStatuses(cluster, asked, "200 200 200 412 ");

      others.getLast().kill();
      awaitStatuses(cluster, asked, "200 503 503 412 ");

      others.getLast().start();
      awaitStatuses(cluster, asked, "200 200 200 412 ");
    }
  }

  private static void awaitStatuses(Cluster cluster, Machine asked, String wanted)
      throws Exception {
    String script =
        "curl -s --noproxy '*' -w '%{http_code} ' 'http://"
            + asked.api().getHost()
            + ":9000/minio/health/{live,ready,cluster,cluster?maintenance=true}'";
    Await.until(wanted, () -> cluster.cli().shell(script).out(), wanted::equals);
  }
}
