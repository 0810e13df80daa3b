package dev.millrace.cluster.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.cluster.Lease;
import dev.millrace.model.cluster.MonitorStatus;
import dev.millrace.model.cluster.MonitorStatus.State;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.ProcessTable;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.peer.Peers;
import dev.millrace.testkit.MemoryCatalog;
import dev.millrace.testkit.MemoryCluster;
import dev.millrace.testkit.MemoryTerm;
import dev.millrace.testkit.SettableClock;
import dev.millrace.wire.monitor.MonitorCalls;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MonitorControllerTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final ProcessTable TABLE =
      new ProcessTable(
          7, List.of(new ProcessTable.Entry("/a", ProcessTable.State.LOOPING, 8, 5, "crash loop")));

  private final SettableClock clock = new SettableClock(0);
  private final MemoryCatalog catalog = new MemoryCatalog(clock);
  private final MemoryCluster cluster = new MemoryCluster(clock);
  private final MemoryCluster.Node first = cluster.put(MemoryCluster.member(1, Role.MASTER));
  private final MemoryCluster.Node second = cluster.put(MemoryCluster.member(2, Role.STORAGE));
  private final MemoryCluster.Node third = cluster.put(MemoryCluster.member(3, Role.STORAGE));
  private final MemoryTerm term = new MemoryTerm(catalog);
  private MonitorController controller =
      new MonitorController(term, first, first.procedures(), clock);

  @Test
  void siblingsGetEachOthersTablesAndRenewalsStayOutOfTheLog() {
    report(first, 0);
    for (int i = 0; i < 20; i++) {
      clock.advanceMillis(Duration.ofSeconds(1).toMillis());
      assertThat(report(second, 0))
          .containsExactly(new MonitorStatus("m1", "127.0.0.1", State.RUNNING, TABLE));
      report(first, 0);
    }
    assertThat(catalog.executed()).hasSize(2);
  }

  @Test
  void oneSiblingMayRestartASilentMonitorUntilItsLeaseLapses() {
    report(first, 0);
    clock.advanceMillis(MonitorController.REPORT_TIMEOUT.toMillis() - 1);
    refused(ErrorCode.PRECONDITION_FAILED, () -> restart(second));
    clock.advanceMillis(1);
    assertThat(state()).isEqualTo(State.SILENT);

    Lease lease = restart(second);
    assertThat(restart(second)).as("asked again after a lost answer").isEqualTo(lease);
    assertThat(state()).isEqualTo(State.RESTARTING);
    clock.advanceMillis(MonitorController.RESTART_TIMEOUT.toMillis() - 1);
    refused(ErrorCode.PRECONDITION_FAILED, () -> restart(third));
    clock.advanceMillis(1);
    Lease next = restart(third);

    refused(ErrorCode.STALE_EPOCH, () -> report(first, lease.epoch()));
    report(first, next.epoch());
    report(first, next.epoch());
    assertThat(state()).isEqualTo(State.RUNNING);
  }

  @Test
  void aNewLeaderWaitsOneFullLengthBeforeItGrantsToAnother() {
    report(first, 0);
    clock.advanceMillis(MonitorController.REPORT_TIMEOUT.toMillis());
    Lease lease = restart(second);
    clock.advanceMillis(Duration.ofHours(1).toMillis());
    elect();
    clock.advanceMillis(MonitorController.RESTART_TIMEOUT.toMillis() - 1);
    refused(ErrorCode.PRECONDITION_FAILED, () -> restart(third));
    clock.advanceMillis(1);
    assertThat(restart(third).epoch()).isGreaterThan(lease.epoch());
  }

  @Test
  void aDeposedLeaderRenewsNothing() {
    report(first, 0);
    term.end();
    refused(ErrorCode.NOT_LEADER, () -> report(first, 0));
  }

  @Test
  void aGrantThatFailedIsRecordedBeforeItIsAnswered() {
    report(first, 0);
    clock.advanceMillis(MonitorController.REPORT_TIMEOUT.toMillis());
    catalog.refuseNext(ErrorCode.TIMEOUT);
    refused(ErrorCode.TIMEOUT, () -> restart(second));
    Lease lease = restart(second);
    assertThat(catalog.query(new CatalogQuery.ListLeases())).containsExactly(lease);
  }

  @Test
  void aMonitorThatNeverRanOrWasStoppedIsNotRestarted() {
    refused(ErrorCode.PRECONDITION_FAILED, () -> restart(second));
    report(first, 0);
    first.call(first.self(), MonitorCalls.LEAVE, Done.DONE, WAIT);
    elect();
    clock.advanceMillis(Duration.ofHours(1).toMillis());
    assertThat(state()).isEqualTo(State.STOPPED);
    refused(ErrorCode.PRECONDITION_FAILED, () -> restart(second));
    assertThat(controller.problems()).isEmpty();
  }

  @Test
  void crashLoopsAndSilenceAreProblemsUntilTheMachineIsRemoved() {
    report(second, 0);
    assertThat(controller.problems())
        .extracting(Problem::what)
        .containsExactly("node /a on m2: crash loop");
    clock.advanceMillis(MonitorController.REPORT_TIMEOUT.toMillis());
    assertThat(controller.problems())
        .extracting(Problem::what)
        .containsExactly("the monitor on m2 is not responding");
    cluster.remove(second.self());
    assertThat(controller.problems()).isEmpty();
  }

  private void elect() {
    controller.close();
    controller = new MonitorController(term, first, first.procedures(), clock);
  }

  private State state() {
    return controller.monitors().getFirst().state();
  }

  private List<MonitorStatus> report(Peers caller, long startedUnder) {
    return caller.call(
        first.self(), MonitorCalls.REPORT, new MonitorCalls.Report(TABLE, startedUnder), WAIT);
  }

  private Lease restart(Peers caller) {
    return caller.call(first.self(), MonitorCalls.RESTART, "m1", WAIT);
  }

  private static void refused(ErrorCode code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(MillraceException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
