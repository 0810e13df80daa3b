package dev.millrace.system.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Redundancy;
import dev.millrace.system.cluster.Cluster;
import dev.millrace.system.cluster.Machine;
import dev.millrace.system.cluster.Machines;
import dev.millrace.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// The course of a campaign: workloads under rounds of faults, and then the checks. The first
/// violation ends the faults.
final class Campaign {
  /// Rounds after the end of the time, for the kinds of faults that have not struck.
  private static final int EXTRA_ROUNDS = 10;

  private interface Step {
    void run() throws Exception;
  }

  private final Machines machines;
  private final FaultInjector faults;
  private final List<Fault> kinds;
  private final Cluster cluster;
  private final Journal journal;
  private final KeyWorkload keys;
  private final List<Workload> workloads;

  /// @param kinds of the faults that must strike
  Campaign(Machines machines, FaultInjector faults, List<Fault> kinds, Testbed testbed) {
    this.kinds = kinds;
    this.machines = machines;
    this.faults = faults;
    cluster = testbed.cluster();
    journal = testbed.journal();
    keys = new KeyWorkload(testbed);
    workloads =
        List.of(
            new QuotaWorkload(testbed),
            new RuleWorkload(testbed),
            new RetentionWorkload(testbed),
            new SmallWritesWorkload(testbed, Integer.getInteger("millrace.campaign.writers", 48)),
            JobWorkload.checksums(testbed),
            JobWorkload.plannedPipelines(testbed),
            new StepWorkload(testbed),
            new WatcherWorkload(testbed),
            new RunnerWorkload(testbed),
            new BackupWorkload(testbed, keys, machines.all().getFirst().cli()),
            keys);
  }

  /// Reports to the journal, and writes the histories of the keys to a file.
  void run(Duration time, SplittableRandom random, Path histories) throws Exception {
    try {
      runWorkloads(time, random, histories);
    } finally {
      workloads.forEach(Workload::stopProcesses);
    }
  }

  private void runWorkloads(Duration time, SplittableRandom random, Path histories)
      throws Exception {
    try (var clients = new Clients(journal, random.split())) {
      for (Workload workload : workloads) {
        workload.prepare(clients);
      }
      clients.start();
      attempt("faults", () -> injectFaults(time, random));
      if (!journal.isClean()) {
        machines.all().forEach(Machine::kill);
        return;
      }
      attempt("completing the load", this::awaitEveryOperation);
    } finally {
      keys.writeHistories(histories);
      keys.checkHistories();
    }
    attempt("checks", this::check);
  }

  private void injectFaults(Duration time, SplittableRandom random) throws Exception {
    var schedule = new FaultSchedule(kinds, random.split());
    keys.awaitProgress();
    long endNanos = journal.nanos() + time.toNanos();
    while (journal.isClean() && journal.nanos() < endNanos) {
      round(schedule.next(), random.split());
    }
    for (int extra = 0; journal.isClean() && !missingFaults().isEmpty(); extra++) {
      assertThat(extra)
          .as("rounds in which %s did not strike", missingFaults())
          .isLessThan(EXTRA_ROUNDS);
      round(FaultSchedule.roundOf(missingFaults()), random.split());
    }
  }

  private void round(List<Fault> overlapping, SplittableRandom random) throws Exception {
    faults.round(cluster, overlapping, random);
    keys.awaitProgress();
    keys.checkHistories();
    keys.readNewVersions();
  }

  private List<Fault> missingFaults() {
    return kinds.stream().filter(it -> journal.countOf(it.struck()) == 0).toList();
  }

  /// Each kind of operation must have succeeded, so that no check meets an empty history.
  private void awaitEveryOperation() throws Exception {
    List<String> required = workloads.stream().flatMap(it -> it.required().stream()).toList();
    Await.until("every kind of operation", () -> journal.missing(required), List::isEmpty);
  }

  private void check() throws Exception {
    for (Workload workload : workloads) {
      attempt("settling " + workload.getClass().getSimpleName(), workload::settle);
    }
    attempt("health", cluster::awaitHealth);
    Inventory stored = readAll("with all nodes");
    for (Workload workload : workloads) {
      attempt("checking " + workload.getClass().getSimpleName(), () -> workload.check(stored));
    }
    if (journal.isClean()) {
      killTwoNodes();
      keys.checkState(
          "the state without two nodes",
          readAll("without two nodes"),
          journal.nanos(),
          journal.nanos());
    }
  }

  private Inventory readAll(String how) throws Exception {
    Redundancy ledger = cluster.await("the ledger", _ -> true).redundancy();
    Inventory stored = Inventory.read(cluster.client());
    List<String> unreadable = stored.unreadable();
    unreadable.forEach(journal::note);
    if (!unreadable.isEmpty()) {
      journal.violation(
          "%d versions can't be read %s, and health counts %d as lost; %s"
              .formatted(unreadable.size(), how, ledger.lost(), unreadable.getFirst()));
    }
    journal.count("checked: versions read " + how, stored.versions());
    return stored;
  }

  /// A healthy cluster claims that each version survives this. A majority of the masters stays.
  private void killTwoNodes() throws Exception {
    ClusterStatus status = cluster.awaitHealth();
    Map<Boolean, Machine> byVote = new HashMap<>();
    for (Machine machine : machines.others(machines.leader())) {
      byVote.put(status.seat(machine.id()).isPresent(), machine);
    }
    assertThat(byVote).hasSize(2);
    byVote.values().forEach(Machine::kill);
  }

  /// A step that fails is a violation, and does not hide what the later ones find.
  private void attempt(String name, Step step) {
    journal.note(name);
    try {
      step.run();
    } catch (Exception | AssertionError e) {
      journal.violation(name + ": " + e);
    }
  }
}
