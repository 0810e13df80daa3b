package dev.millrace.gateway;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.BackupOperations;
import dev.millrace.client.operation.BackupOperations.BackupStatus;
import dev.millrace.client.operation.DutyOperations;
import dev.millrace.client.operation.DutyOperations.DutyCondition;
import dev.millrace.client.operation.DutyOperations.DutyStatus;
import dev.millrace.client.operation.Operation;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobState;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Redundancy;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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
    showNodes(millrace.admin().nodes());
    millrace
        .admin()
        .cluster()
        .status()
        .ifPresentOrElse(this::show, () -> show(millrace.admin().ledger(false)));
    showBackups();
    showDuties();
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

  private void showNodes(List<NodeInfo> all) {
    Map<Tags, NodeInfo> nodes = new LinkedHashMap<>();
    Map<Tags, DiskInfo> disks = new LinkedHashMap<>();
    for (NodeInfo node : all) {
      Tags tags = Tags.of("node", node.id().toString());
      nodes.put(tags, node);
      node.disks().forEach(disk -> disks.put(tags.and("disk", disk.id().toString()), disk));
    }
    show("millrace.node.slots", nodes, NodeInfo::slots);
    show("millrace.node.chunks", nodes, NodeInfo::chunks);
    show("millrace.node.stored.bytes", nodes, NodeInfo::storedBytes);
    show("millrace.node.damaged.chunks", nodes, NodeInfo::damagedChunks);
    show("millrace.disk.capacity.bytes", disks, DiskInfo::capacityBytes);
    show("millrace.disk.free.bytes", disks, DiskInfo::freeBytes);
    show("millrace.disk.head.room.bytes", disks, DiskInfo::headRoomBytes);
    show("millrace.disk.writable", disks, disk -> disk.writable() ? 1 : 0);
  }

  private void showDuties() {
    List<DutyStatus> duties;
    try {
      duties = millrace.call(DutyOperations.LIST_DUTIES, Operation.NONE).duties();
    } catch (MillraceException _) {
      return; // The other figures are still shown.
    }
    showDuties("millrace.duty.failures", duties, DutyStatus::failures);
    showDuties(
        "millrace.duty.failing",
        duties,
        duty -> duty.failures().map(_ -> duty.state() == DutyCondition.FAILING ? 1L : 0L));
    showDuties("millrace.duty.overdue", duties, duty -> duty.overdue().map(it -> it ? 1L : 0L));
    showDuties(
        "millrace.duty.unknown",
        duties,
        duty -> duty.state() == DutyCondition.UNKNOWN ? Optional.of(1L) : Optional.empty());
  }

  private void showDuties(
      String name, List<DutyStatus> duties, Function<DutyStatus, Optional<Long>> figure) {
    show(
        name,
        duties.stream()
            .flatMap(duty ->
                figure
                    .apply(duty)
                    .map(it ->
                        MultiGauge.Row.of(Tags.of("node", duty.node(), "duty", duty.name()), it))
                    .stream()));
  }

  /// Shows the figures of the backups. The age is infinite when there is no good one, so that a
  /// rule on the age also catches that.
  private void showBackups() {
    try {
      BackupStatus status = millrace.call(BackupOperations.STATUS, Operation.NONE);
      show(
          "millrace.backup.age.seconds",
          status
              .lastGoodMillis()
              .map(millis -> (Clock.system().currentMillis() - millis) / 1e3)
              .orElse(Double.POSITIVE_INFINITY));
      show("millrace.backup.targets", status.targets().size());
      show(
          "millrace.backup.targets.failing",
          status.targets().stream().filter(it -> it.failure().isPresent()).count());
      show("millrace.paused", status.paused().isPresent() ? 1 : 0);
    } catch (MillraceException _) {
      // The catalog does not answer.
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

  private <T> void show(String name, Map<Tags, T> things, Function<T, Number> figure) {
    show(
        name,
        things.entrySet().stream()
            .map(it -> MultiGauge.Row.of(it.getKey(), figure.apply(it.getValue()))));
  }

  private void show(String name, Number value) {
    show(name, Stream.of(MultiGauge.Row.of(Tags.empty(), value)));
  }

  private void show(String name, Stream<MultiGauge.Row<?>> rows) {
    gauges
        .computeIfAbsent(name, _ -> MultiGauge.builder(name).register(registry))
        .register(rows.toList(), true);
  }
}
