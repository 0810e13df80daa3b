package dev.millrace.gateway;

import dev.millrace.base.MillraceException;
import dev.millrace.client.Millrace;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobState;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Redundancy;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The ledger, the repairs, the nodes and the jobs, for Prometheus. A figure that is not known is
/// left out. Not thread-safe.
final class ClusterMetrics {
  private final Millrace millrace;
  private final MeterRegistry registry;
  private final Map<String, MultiGauge> gauges = new HashMap<>();

  ClusterMetrics(Millrace millrace, MeterRegistry registry) {
    this.millrace = millrace;
    this.registry = registry;
  }

  void update() {
    gauges.values().forEach(gauge -> gauge.register(List.of(), true));
    millrace
        .admin()
        .cluster()
        .status()
        .ifPresentOrElse(this::show, () -> show(millrace.admin().ledger(false)));
    try {
      JobCounts counts = millrace.jobs().count(Optional.empty());
      show(
          "millrace.jobs",
          Stream.of(JobState.values())
              .map(state ->
                  MultiGauge.Row.of(
                      Tags.of("state", state.name().toLowerCase(Locale.ROOT)), counts.of(state))));
    } catch (MillraceException _) {
      // No balancer answers, which makes the cluster unhealthy.
    }
  }

  private void show(LedgerReport status) {
    Redundancy ledger = status.redundancy();
    show("millrace.healthy", status.healthy() ? 1 : 0);
    show("millrace.problems", status.problems().stream().filter(one -> !one.reminder()).count());
    show("millrace.ledger.counting", ledger.counting() ? 1 : 0);
    show("millrace.ledger.versions", ledger.versions());
    show("millrace.ledger.lost", ledger.lost());
    show("millrace.ledger.at.risk", ledger.atRisk());
    show("millrace.ledger.below.target", ledger.belowTarget());
    show("millrace.repair.active", ledger.repairing().active());
    show("millrace.repair.volumes", ledger.repairing().volumes());
    show("millrace.repair.bytes", ledger.repairing().bytes());
  }

  private void show(ClusterStatus status) {
    show(status.report());
    show(
        "millrace.node.lost",
        status.members().stream()
            .map(member ->
                MultiGauge.Row.of(
                    Tags.of("node", member.id().toString(), "machine", member.machine()),
                    member.liveness() == Liveness.LOST ? 1 : 0)));
  }

  private void show(String name, long value) {
    show(name, Stream.of(MultiGauge.Row.of(Tags.empty(), value)));
  }

  private void show(String name, Stream<MultiGauge.Row<?>> rows) {
    gauges
        .computeIfAbsent(name, _ -> MultiGauge.builder(name).register(registry))
        .register(rows.toList(), true);
  }
}
