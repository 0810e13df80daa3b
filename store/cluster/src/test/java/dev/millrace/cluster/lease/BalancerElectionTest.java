package dev.millrace.cluster.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.cluster.BalancerStatus;
import dev.millrace.model.cluster.BalancerStatus.Post;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Partitions;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.Standing;
import dev.millrace.testkit.MemoryCatalog;
import dev.millrace.testkit.MemoryCluster;
import dev.millrace.testkit.MemoryTerm;
import dev.millrace.testkit.SettableClock;
import dev.millrace.wire.peer.BalancerCalls;
import dev.millrace.wire.proto.BalancerMessages.LeaseRequest;
import dev.millrace.wire.proto.BalancerMessages.LeaseResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BalancerElectionTest {
  private static final CatalogCommand<Done> COMMAND = new CatalogCommand.Touch(Optional.empty());

  private final SettableClock clock = new SettableClock(1000);
  private final MemoryCatalog catalog = new MemoryCatalog(clock);
  private final MemoryCluster cluster = new MemoryCluster(clock);
  private final IdSource ids = new IdSource(clock, new SecureRandom());
  private final Bidder leader = new Bidder(MemoryCluster.member(1, Role.MASTER, Role.BALANCER));
  private final Bidder second = new Bidder(MemoryCluster.member(2, Role.BALANCER));
  private final Bidder third = new Bidder(MemoryCluster.member(3, Role.BALANCER));
  private MemoryTerm term = new MemoryTerm(catalog);

  private Partitions partitions = Partitions.NONE;
  private BalancerController controller = open();

  private final class Bidder {
    final Member member;
    final MemoryCluster.Node node;
    final List<HeldLease> leases = new ArrayList<>();
    final LeaseClient leaseClient;
    Duration answerDelay = Duration.ZERO;

    Bidder(Member member) {
      this.member = member;
      this.node = cluster.put(member);
      this.leaseClient = new LeaseClient(this::send, leases::add, ids, clock);
    }

    private LeaseResponse send(LeaseRequest request) {
      var response =
          node.call(
              leader.member.id(), BalancerCalls.REQUEST_LEASE, request, Duration.ofMinutes(1));
      pass(answerDelay);
      return response;
    }

    /// Requests the lease, and returns whether it is the primary then.
    boolean request() {
      leaseClient.step(false, 4, List.of());
      return valid();
    }

    boolean valid() {
      return leases.stream().anyMatch(HeldLease::valid);
    }

    HeldLease lease() {
      return leases.getLast();
    }

    void fallSilent() {
      cluster.put(member.with(Liveness.SUSPECT));
    }
  }

  @Test
  void renewalsKeepTheEpochAndStayOutOfTheLog() {
    for (int i = 0; i < 40; i++) {
      assertThat(second.request()).isTrue();
      pass(LeaseClient.RENEWAL_INTERVAL);
      assertThat(third.leaseClient.step(false, 0, List.of()))
          .isEqualTo(LeaseClient.RENEWAL_INTERVAL);
      assertThat(leader.leaseClient.step(false, 0, List.of()))
          .isEqualTo(LeaseClient.STANDBY_INTERVAL);
    }
    long pid = ProcessHandle.current().pid();
    assertThat(controller.status())
        .isEqualTo(
            new BalancerStatus(
                Optional.of(new Post(second.member.id(), pid, 1, 1000)),
                Optional.of(new Post(third.member.id(), pid, 1, 1250)),
                0,
                4));
    assertThat(catalog.executed()).hasSize(1);
  }

  @Test
  void theAuxiliaryOnAnotherMachineThanTheLeaderGetsALapsedLease() {
    second.request();
    second.fallSilent();
    pass(BalancerController.LEASE_LENGTH.minusMillis(1));
    assertThat(leader.request()).isFalse();
    assertThat(third.request()).isFalse();
    clock.advanceMillis(1);
    assertThat(leader.request()).isFalse();
    assertThat(third.request()).isTrue();

    controller.requirePrimary(third.member.id(), 2);
    assertStale(() -> controller.requirePrimary(third.member.id(), 1));
    assertStale(() -> controller.requirePrimary(second.member.id(), 2));
  }

  @Test
  void anAuxiliaryThatFailsWithThePrimaryIsPassedOver() {
    second.request();
    third.request();
    second.fallSilent();
    third.fallSilent();
    pass(BalancerController.LEASE_LENGTH);
    assertThat(leader.request()).isTrue();
  }

  @Test
  void aHolderThatStillSendsPulsesMayBeLateForAWhile() {
    second.request();
    pass(BalancerController.LEASE_LENGTH.plus(BalancerController.GRACE).minusMillis(1));
    assertThat(third.request()).isFalse();
    clock.advanceMillis(1);
    assertThat(third.request()).isTrue();
  }

  @Test
  void aRestartedHolderGetsANewEpochAtOnce() {
    second.request();
    Bidder restarted = new Bidder(second.member);

    assertThat(restarted.request()).isTrue();
    assertThat(restarted.lease().epoch()).isEqualTo(2);
  }

  @Test
  void theHolderCountsTwoThirdsFromSending() {
    second.answerDelay = Duration.ofMillis(999);
    assertThat(second.request()).isTrue();
    clock.advanceMillis(1);
    assertThat(second.valid()).isFalse();
  }

  @Test
  void aCommandWaitsForTheNextLeaderAndKeepsItsEpoch() throws Exception {
    second.request();
    term.end();
    pass(Duration.ofMinutes(1));
    assertThat(second.request()).as("a deposed leader renews nothing").isFalse();
    Future<Done> command = waitingCommand(second.lease());

    elect();
    second.fallSilent();
    pass(BalancerController.LEASE_LENGTH.minusMillis(1));
    assertThat(third.request()).as("a new leader waits one length").isFalse();
    pass(BalancerController.LEASE_LENGTH);
    assertThat(second.request()).isTrue();
    command.get();
    assertThat(catalog.executed().getLast()).isEqualTo(new CatalogCommand.Fenced<>(1, COMMAND));
  }

  @Test
  void aPrimaryThatWasStoppedChangesNothingAndIsCounted() {
    second.request();
    pass(Duration.ofSeconds(20));
    third.request();
    Future<Done> command = waitingCommand(second.lease());

    assertThat(second.request()).isFalse();
    assertThat(second.lease().ended()).isTrue();
    assertThatThrownBy(command::get).hasMessageContaining("not the primary");
    assertThat(controller.status().refusedCommands()).isOne();
  }

  @Test
  void onlyAnIdlePrimaryHandsOverAndOnlyToABetterPlace() {
    leader.request();
    second.request();
    third.request();
    assertThat(leader.request()).isTrue();

    leader.leaseClient.step(true, 0, List.of());
    assertThat(leader.lease().ended()).isTrue();
    assertThat(second.request()).as("the answer might have been lost").isFalse();
    assertThat(leader.request()).isFalse();
    assertThat(second.request()).isTrue();
    second.leaseClient.step(true, 0, List.of());
    assertThat(second.valid()).isTrue();

    cluster.put(second.member.with(Standing.DRAINING));
    second.leaseClient.step(true, 0, List.of());
    second.request();
    assertThat(third.request()).isTrue();
  }

  @Test
  void aGrantInDoubtIsMadeAgain() {
    catalog.refuseNext(ErrorCode.TIMEOUT);
    assertThat(second.request()).isFalse();
    assertThat(second.request()).isTrue();
    assertThat(second.lease().fence(catalog).execute(COMMAND)).isEqualTo(Done.DONE);
  }

  @Test
  void aNewLineageEndsTheLeaseAndBeginsItsOwnEpochs() {
    second.request();
    controller.close();
    term.recover();
    controller = open();
    assertThat(second.request()).isFalse();
    assertThat(second.request()).isTrue();
    assertThat(second.lease().epoch()).isGreaterThan(BalancerController.EPOCHS_PER_LINEAGE);
  }

  @Test
  void aBusyPrimaryGivesWayToANodeThatReachesAll() {
    assertThat(second.request()).isTrue();
    third.request();
    leader.request();
    partitions =
        new Partitions(Map.of(third.member.id(), Set.of(second.member.id())), Set.of(), Set.of());
    assertThat(second.request()).isFalse();
    assertThat(second.request()).isFalse();
    assertThat(third.request()).isFalse();
    assertThat(leader.request()).isTrue();
  }

  @Test
  void healthShowsTheWorkerProblemsOfThePrimaryOnly() {
    Problem losing = new Problem("a worker loses its tasks", "restart it", false);
    second.leaseClient.step(false, 0, List.of(losing));
    assertThat(controller.problems()).contains(losing);
    second.request();
    third.leaseClient.step(false, 0, List.of(losing));
    assertThat(controller.problems()).doesNotContain(losing);
  }

  @Test
  void healthSaysWhyNoJobRuns() {
    assertThat(controller.problems())
        .map(Problem::what)
        .containsExactly(
            "no balancer (job scheduler) is responding, so jobs can't run",
            "no worker is responding, so jobs can't run");
    Bidder worker = new Bidder(MemoryCluster.member(4, Role.WORKER));
    assertThat(worker.request()).isFalse();

    assertThat(second.request()).isTrue();
    assertThat(controller.problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void noTwoLeasesAreValidAtOnceOrShareAnEpoch(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Bidder> all = List.of(leader, second, third);
    for (int step = 0; step < 2000; step++) {
      Bidder one = all.get(random.nextInt(all.size()));
      switch (random.nextInt(12)) {
        case 0 -> elect();
        case 1 -> one.fallSilent();
        case 2 -> cluster.put(one.member);
        case 3 -> catalog.loseReplies(1);
        case 4, 5, 6 -> clock.advanceMillis(random.nextInt(1200));
        default -> one.leaseClient.step(random.nextBoolean(), 0, List.of());
      }
      assertThat(all).filteredOn(Bidder::valid).as("step %d", step).hasSizeLessThan(2);
    }
    assertThat(all.stream().flatMap(one -> one.leases.stream()).map(HeldLease::epoch))
        .hasSizeGreaterThan(3)
        .doesNotHaveDuplicates();
  }

  private Future<Done> waitingCommand(HeldLease lease) {
    var command = new FutureTask<>(() -> lease.fence(catalog).execute(COMMAND));
    Thread thread = Thread.ofPlatform().daemon().start(command);
    while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    assertThat(command.isDone()).isFalse();
    return command;
  }

  private BalancerController open() {
    return new BalancerController(
        term, leader.node, () -> partitions, leader.node.procedures(), clock);
  }

  private void elect() {
    controller.close();
    term = new MemoryTerm(catalog);
    controller = open();
  }

  private void pass(Duration time) {
    clock.advanceMillis(time.toMillis());
  }

  private static void assertStale(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STALE_EPOCH));
  }
}
