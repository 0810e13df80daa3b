package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.home.RunningNode;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One node in the place of MinIO: its answers, nginx before it, and its monitoring.
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("needs:curl")
@Tag("needs:micromamba")
@Tag("needs:nginx")
@Tag("needs:python3")
@Tag("fetch:s3-tools")
final class MinioComparisonTest {
  private final Map<String, String> variables =
      new HashMap<>(
          Map.of("MINIO_ROOT_USER", MinioServer.USER, "MINIO_ROOT_PASSWORD", MinioServer.PASSWORD));
  private Cli cli;
  private Server node;

  @BeforeAll
  void start(@TempDir Path work) throws Exception {
    cli = Cli.of(work.resolve("home"), work);
    node = new Server("minio-comparison", cli, List.of("up", "--port", "0", "--set", "s3.port=0"));
    node.awaitOutput("S3 is at");
    Cli.Result key =
        cli.shell(
            "$MILLRACE users add anna >&2 && $MILLRACE access --allow public --user anna >&2 && $MILLRACE users key anna");
    assertThat(key.status()).as(key.err()).isZero();
    key.out().lines().map(line -> line.split("=", 2)).forEach(it -> variables.put(it[0], it[1]));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private String shell(String script) throws Exception {
    return OutsideTools.run(
        OutsideTools.isolated(cli.work(), variables, List.of("bash", "-ec", script)),
        cli.work().resolve("output"));
  }

  @Test
  @Tag("release")
  void theAnswersDifferOnlyAsIntended() throws Exception {
    try (var minio = new MinioServer(cli.work())) {
      variables.put("MINIO", minio.url());
      String script =
          """
          curl -fs --retry 60 --retry-delay 1 {$MINIO,$AWS_ENDPOINT_URL}/minio/health/cluster
          /usr/bin/python3 "$STORIES"/minio/{compare.py,requests.txt} $MINIO $AWS_ENDPOINT_URL
          """;
      assertThat(shell(script)).containsPattern("\\d{3} requests, .* 0 unexpected");
    }
  }

  @Test
  void refusalsAndMetadataPassThroughNginx() throws Exception {
    assertThat(shell("\"$STORIES/nginx.sh\" " + FreePorts.next()))
        .contains("\nx-amz-meta-bed_number: 3");
  }

  @Test
  void theMetricsCountRequestsByOperationAndStatus() throws Exception {
    assertThat(shell("curl -s -X DELETE $AWS_ENDPOINT_URL/anna?cors{,}")).contains("AccessDenied");
    String scrape =
        "curl -fs -H \"Authorization: Bearer $(cat home/token)\" "
            + RunningNode.find(cli.home()).orElseThrow().address()
            + "/metrics";
    String line = "millrace_s3_requests_total{operation=\"DeleteBucketCors\",status=\"403\"} 2.0";
    Await.until("the count", () -> shell(scrape), text -> text.contains(line));
  }
}
