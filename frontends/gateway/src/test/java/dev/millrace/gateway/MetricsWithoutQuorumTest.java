package dev.millrace.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Admin;
import dev.millrace.client.Files;
import dev.millrace.client.Jobs;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.ResourceOperations;
import dev.millrace.client.operation.ResourceOperations.ResourceQuery;
import dev.millrace.model.cluster.NodeResources;
import dev.millrace.testkit.Await;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A gateway whose calls to the leader hang, and later succeed.
@Tag("slow")
final class MetricsWithoutQuorumTest implements Millrace {
  private final FakeMillrace fake = new FakeMillrace();

  @Test
  void localMetricsAreServedAndEarlierAlertingRulesStillFire() throws Exception {
    var quorum = new CompletableFuture<Boolean>();
    var calls = new AtomicInteger();
    var cluster = new FakeCluster(List.of());
    cluster.beforeStatus =
        () -> {
          calls.incrementAndGet();
          var _ = quorum.join();
        };
    fake.admin.cluster = cluster;
    try (var metrics = new ApiMetrics(this)) {
      for (int scrape = 0; scrape < 2; scrape++) {
        assertThat(metrics.scrape())
            .contains(
                "millrace_healthy 0",
                "millrace_quorum 0",
                "millrace_node_stored_bytes{",
                "jvm_memory_used_bytes{",
                "millrace_node_lost{machine=\"here\",node=\"1\"} 0",
                "millrace_node_lost{machine=\"gone\",node=\"2\"} 1")
            .doesNotContain("millrace_ledger_lost");
      }
      assertThat(calls).hasValue(1);
      quorum.complete(true);
      assertThat(Await.until("a quorum", metrics::scrape, it -> it.contains("millrace_quorum 1")))
          .contains("millrace_ledger_lost 0", "millrace_node_lost{machine=\"m1\"")
          .doesNotContain("\"gone\"");
    }
  }

  @Override
  public <Q extends Record, A extends Record> A call(Operation<Q, A> operation, Q request) {
    if (!(request instanceof ResourceQuery)) {
      return fake.call(operation, request);
    }
    return operation
        .answer()
        .cast(
            new ResourceOperations.ResourceList(
                List.of(
                    new NodeResources("1", "here", Optional.empty(), List.of(), Optional.empty()),
                    new NodeResources(
                        "2", "gone", Optional.empty(), List.of(), Optional.of("no response")))));
  }

  @Override
  public Files files() {
    return fake.files();
  }

  @Override
  public Jobs jobs() {
    return fake.jobs();
  }

  @Override
  public Admin admin() {
    return fake.admin();
  }

  @Override
  public void close() {}
}
