package dev.millrace.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.model.BucketName;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.StoragePolicy;
import dev.millrace.system.process.Cli;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster erases a popular file under a running job, and then loses its catalog.
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ClusterEraseTest {
  @TempDir Path work;

  @Test
  void neitherACacheNorAJobNorARestoreKeepsTheFile() throws Exception {
    try (Machines machines = new Machines("erase", 3, work)) {
      for (Machine machine : machines.all()) {
        Files.writeString(
            Files.createDirectories(machine.home()).resolve("millrace.toml"),
            "[catalog]\nbackup-every = 1\n");
      }
      Cluster cluster = machines.found("master,storage,gateway,worker,balancer");
      store(cluster.client());
      // The target asks for more copies, so the bytes are written again.
      cluster.ok("cp", "-r", "ward/bed/", "safe/copy/");
      cluster.ok("run", "sort", "mr://safe/copy/large", "-o", "mr://safe/sorted");
      cluster.ok(
          "run",
          "--detach",
          "--exec",
          "cat >&2; sleep 600",
          "mr://ward/bed/small",
          "-o",
          "mr://safe/never");
      String link = cluster.ok("share", "ward/bed/large").lines().findFirst().orElseThrow();
      String status = "curl -sk --noproxy '*' -o /dev/null -w '%{http_code}' " + link;
      assertThat(cluster.cli().shell(status + ";" + status).out()).isEqualTo("200200");
      Await.until(
          "cached",
          () -> cluster.ok("erase", "-n", "ward/bed/"),
          plan -> plan.contains("cache ward/bed/large"));
      cluster.awaitCopyOfCatalog();
      Instant before = Instant.ofEpochMilli(Clock.system().currentMillis());

      assertThat(cluster.ok("erase", "--yes", "ward/bed/"))
          .contains("erased ward/bed/")
          .doesNotContain("in the caches");
      assertThat(cluster.cli().shell(status).out()).isEqualTo("404");
      assertOnlyTheOtherIsLeft(cluster);

      Machine restorer = machines.follower();
      for (Machine machine : machines.all()) {
        machine.kill();
        Homes.delete(machine.home().resolve("catalog"));
      }
      for (Machine other : machines.others(restorer)) {
        other.start();
      }
      Cli.Result restored =
          Await.until(
              "restored",
              () ->
                  restorer.cli().run("catalog", "restore", "--cluster", "--to", before.toString()),
              result -> result.status() == 0);
      assertThat(restored.out() + restored.err()).contains("stay erased");
      machines.startAll();
      var _ = cluster.awaitHealth();
      assertOnlyTheOtherIsLeft(cluster);
    }
  }

  private static void store(Millrace client) {
    var ward = new BucketName("ward");
    var safe = new BucketName("safe");
    client.files().createBucket(ward, Optional.of(new StoragePolicy.Replicated(1)));
    client.files().createBucket(safe, Optional.empty());
    put(client, ward, "bed/large", "Zebulon,60\n".repeat(400_000));
    put(client, ward, "bed/small", "Zebulon\n");
    put(client, safe, "other", "Other\n");
  }

  private static void put(Millrace client, BucketName bucket, String key, String text) {
    client
        .files()
        .put(
            PutRequest.of(bucket, new ObjectKey(key)),
            new ByteArrayInputStream(text.getBytes(UTF_8)));
  }

  private static void assertOnlyTheOtherIsLeft(Cluster cluster) {
    assertThat(
            Stream.of("ward", "safe", ".logs")
                .flatMap(bucket ->
                    cluster
                        .client()
                        .files()
                        .list(
                            new ListRequest(
                                new BucketName(bucket), "", "", true, Optional.empty(), 99))
                        .entries()
                        .stream()))
        .map(it -> it.key().value())
        .containsExactly("other");
    assertThat(cluster.client().jobs().list()).isEmpty();
  }
}
