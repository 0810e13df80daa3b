package dev.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.net.StorePause;
import dev.millrace.net.duty.Duties;
import dev.millrace.net.duty.Duty;
import dev.millrace.net.duty.DutyRun;
import dev.millrace.net.duty.DutySchedule;
import dev.millrace.net.duty.DutyState;
import dev.millrace.net.duty.DutyState.Status;
import dev.millrace.net.duty.Wakeup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class DutiesTest {
  private final SettableClock clock = new SettableClock(1_000_000);
  private final MemoryCatalog catalog = new MemoryCatalog(clock);

  private Path file;
  private Duties duties;

  @BeforeEach
  void open(@TempDir Path folder) {
    file = folder.resolve("duties");
    reopen();
  }

  private void reopen() {
    duties = new Duties(clock, file).withCatalog(catalog);
  }

  private DutyState state(Duty duty) {
    return duties.states().stream()
        .filter(it -> it.name().equals(duty.label()))
        .findAny()
        .orElseThrow();
  }

  private static Runnable throwing(ErrorCode code) {
    return () -> {
      throw new MillraceException(code, "disk: it\tis\nbroken");
    };
  }

  /// Runs a step some times, with a pause before each.
  private Status after(int times, Duration pause, Runnable step) {
    for (int i = 0; i < times; i++) {
      clock.advanceMillis(pause.toMillis());
      duties.runOnce(Duty.EXPIRY, step);
    }
    return state(Duty.EXPIRY).status();
  }

  @Test
  void aDutyKeepsFailingAfterThreeFailuresAndHalfAMinuteUntilItSucceeds() {
    Runnable broken = throwing(ErrorCode.IO_ERROR);
    assertThat(state(Duty.EXPIRY).status()).isEqualTo(Status.PENDING);
    assertThat(after(2, Duration.ofHours(1), broken)).isEqualTo(Status.RETRYING);
    assertThat(after(1, Duration.ZERO, () -> {})).isEqualTo(Status.OK);
    long succeeded = clock.currentMillis();

    assertThat(after(30, Duration.ofSeconds(1), broken)).isEqualTo(Status.RETRYING);
    assertThat(after(1, Duration.ofSeconds(1), broken)).isEqualTo(Status.FAILING);
    assertThat(after(1, Duration.ZERO, throwing(ErrorCode.TIMEOUT))).isEqualTo(Status.FAILING);
    assertThat(state(Duty.EXPIRY).failures()).isEqualTo(32);
    assertThat(state(Duty.EXPIRY).lastSuccessMillis()).isEqualTo(succeeded);
    assertThat(state(Duty.EXPIRY).lastError()).startsWith("disk: it").doesNotContain("\t", "\n");

    after(1, Duration.ZERO, () -> {});
    assertThat(state(Duty.EXPIRY))
        .isEqualTo(new DutyState("expiry", Status.OK, clock.currentMillis(), 0, 0, ""));
  }

  @Test
  void anOutageIsToleratedForFiveMinutesAndAnUpgradeForEver() {
    assertThat(after(9, Duration.ofDays(1), throwing(ErrorCode.UNSUPPORTED)))
        .isEqualTo(Status.PENDING);
    Runnable outage = throwing(ErrorCode.NOT_LEADER);
    assertThat(after(30, Duration.ofSeconds(10), outage)).isEqualTo(Status.RETRYING);
    assertThat(after(1, Duration.ofSeconds(10), outage)).isEqualTo(Status.FAILING);
  }

  @Test
  void everyTaskRunsAlthoughNoProcessLastsForItsPeriod() {
    var random = new Random(1);
    for (Duty duty : EnumSet.complementOf(EnumSet.of(Duty.SANDBOX_TEST))) {
      long now = Duration.ofDays(10).toMillis();
      long period = duty.period().toMillis();
      for (long last :
          List.of(0L, now - period - random.nextLong(period), now + 1 + random.nextLong(period))) {
        assertThat(DutySchedule.firstPause(duty, new DutyState("", Status.OK, last, 0, 0, ""), now))
            .isPositive()
            .isLessThanOrEqualTo(DutySchedule.CATCH_UP_DELAY)
            .isLessThanOrEqualTo(duty.period());
      }
      assertThat(DutySchedule.aligned(duty.period(), random.nextLong()))
          .isBetween(duty.period().dividedBy(2), duty.period());
    }
  }

  @Test
  void aRestartKeepsTheScheduleOfATaskThatIsNotDue() {
    duties.runOnce(Duty.LIFECYCLE, () -> {});
    duties.save();
    clock.advanceMillis(Duration.ofMinutes(40).toMillis());
    reopen();
    assertThat(
            DutySchedule.firstPause(Duty.LIFECYCLE, state(Duty.LIFECYCLE), clock.currentMillis()))
        .hasMinutes(20);
  }

  @Test
  @Tag("slow")
  void anHourlyTaskRunsSoonAfterAnElection() throws Exception {
    var ran = new CountDownLatch(1);
    try (var _ = new Duties(clock).withCatalog(catalog).start(Duty.LIFECYCLE, ran::countDown)) {
      ran.await();
    }
  }

  private DutyState expiryAfter(int seconds) {
    for (int i = 0; i < seconds; i++) {
      clock.advanceMillis(1000);
      duties.runOnce(Duty.CATALOG_COPY, () -> {});
    }
    return state(Duty.EXPIRY);
  }

  @Test
  void aRunIsOverdueWhileItMakesNoProgressButNotAfterASuspend() {
    List<DutyState> seen = new ArrayList<>();
    after(1, Duration.ZERO, () -> {});
    Status end =
        after(
            1,
            Duration.ZERO,
            () -> {
              clock.advanceMillis(Duration.ofHours(8).toMillis());
              seen.add(expiryAfter(100));
              seen.add(expiryAfter(20));
              DutyRun.progressed();
              seen.add(expiryAfter(100));
              seen.add(expiryAfter(30));
            });
    assertThat(seen)
        .extracting(DutyState::status)
        .containsExactly(Status.OK, Status.OVERDUE, Status.OK, Status.OVERDUE);
    assertThat(end).isEqualTo(Status.OK);
    assertThat(DutyState.read(DutyState.write(seen))).isEqualTo(seen);
    assertThat(DutyState.write(seen.subList(1, 2)))
        .as("what release 0.5 reads")
        .startsWith("expiry\tFAILING\t");
  }

  @Test
  void noWakeupIsLostWhenSignalsRaceWithTheCheckForWork() throws Exception {
    var wakeup = new Wakeup();
    var offered = new AtomicInteger();
    var taken = new Semaphore(0);
    int rounds = 2000;
    Thread.ofVirtual()
        .start(() -> {
          for (int i = 0; i < rounds; i++) {
            wakeup.signal();
            offered.incrementAndGet();
            wakeup.signal();
            taken.acquireUninterruptibly();
          }
        });
    for (int i = 0; i < rounds; i++) {
      while (offered.get() == i) {
        wakeup.await(Duration.ofDays(1));
      }
      taken.release();
    }
    assertThat(offered).hasValue(rounds);
  }

  /// The busy task has the same period, and serves as the clock.
  @Test
  @Tag("slow")
  void anIdleTaskRunsOnlyAfterCatalogChangesIfItIsToldOfThem() throws Exception {
    var runs = new AtomicInteger();
    var ticks = new Semaphore(0);
    try (var _ = duties.start(Duty.NODES, ticks::release);
        var _ = duties.startOnCatalogChange(Duty.SESSIONS, runs::incrementAndGet)) {
      try (var _ = duties.catalogWakeups().enable()) {
        ticks.acquire(30);
        assertThat(runs.getAndSet(0)).isBetween(1, 14);
        for (int i = 0; i < 30; i++) {
          duties.catalogWakeups().signal();
          ticks.acquire();
        }
        assertThat(runs.getAndSet(0)).isGreaterThan(10);
      }
      ticks.acquire(30);
      assertThat(runs).hasValueGreaterThan(10);
    }
  }

  @Test
  void aCaughtFailureCountsAndASkippedRunEndsNone() {
    Runnable catching = () -> DutyRun.failed(new IOException("no such device"));
    assertThat(after(3, Duration.ofMinutes(1), catching)).isEqualTo(Status.FAILING);
    assertThat(after(1, Duration.ZERO, DutyRun::skipped)).isEqualTo(Status.FAILING);
    assertThat(state(Duty.EXPIRY).lastError()).isEqualTo("java.io.IOException: no such device");
  }

  @Test
  void oneSubjectThatWorksDoesNotHideAnotherThatFails() {
    duties.runOnce(Duty.RULES, "rule a", throwing(ErrorCode.IO_ERROR));
    duties.runOnce(Duty.RULES, "rule b", () -> {});
    assertThat(state(Duty.RULES).lastError()).startsWith("rule a: disk");
    duties.runOnce(Duty.RULES, "rule a", () -> {});
    assertThat(state(Duty.RULES).status()).isEqualTo(Status.OK);
  }

  @Test
  void aPausedStoreHoldsBackOnlyTheDutiesThatSaySo() {
    catalog.execute(
        new CatalogCommand.ChangeRecords(
            List.of(RecordChange.put(StorePause.KIND, StorePause.KEY, Bytes.EMPTY))));
    var runs = new AtomicInteger();
    assertThat(after(1, Duration.ZERO, runs::incrementAndGet)).isEqualTo(Status.PAUSED);
    assertThat(runs).hasValue(0);
    duties.runOnce(Duty.CATALOG_COPY, runs::incrementAndGet);
    assertThat(runs).hasValue(1);
  }

  @Test
  void theNextProcessOfAMachineGoesOnFromItsFile() throws IOException {
    after(3, Duration.ofMinutes(1), throwing(ErrorCode.IO_ERROR));
    List<DutyState> before = duties.states();
    reopen();
    assertThat(duties.states()).isEqualTo(before);
    assertThat(duties.hasFailed(Duty.EXPIRY)).isTrue();

    Files.writeString(file, "expiry\tFAIL");
    reopen();
    assertThat(state(Duty.EXPIRY).status()).isEqualTo(Status.PENDING);
  }

  @Test
  void aDutySurvivesAnErrorAndAStrayInterruptAndIsForgottenWhenItStops() throws Exception {
    var runs = new AtomicInteger();
    var seen = new AtomicReference<DutyState>();
    var third = new CountDownLatch(1);
    Runnable step =
        () -> {
          if (runs.incrementAndGet() == 3) {
            seen.set(state(Duty.NODES));
            third.countDown();
          }
          Thread.currentThread().interrupt();
          throw new StackOverflowError("deep");
        };
    try (var _ = duties.start(Duty.NODES, step)) {
      third.await();
    }
    assertThat(seen.get())
        .extracting(DutyState::failures, DutyState::lastError)
        .containsExactly(2L, "java.lang.StackOverflowError: deep");
    assertThat(duties.states()).extracting(DutyState::name).doesNotContain("nodes");
    assertThat(duties.hasFailed(Duty.NODES)).isFalse();
  }

  @Test
  @Tag("slow")
  void aSubjectThatHangsHoldsUpNoOtherAndItsStopIsNoFailure() throws Exception {
    var hung = new AtomicInteger();
    var others = new CountDownLatch(2);
    Runnable hanging =
        () -> {
          hung.incrementAndGet();
          Waits.pause("test", Duration.ofDays(1));
        };
    try (var _ = duties.startEach(Duty.RULES, () -> Map.of("a", hanging, "b", others::countDown))) {
      others.await();
    }
    assertThat(hung).hasValue(1);
    assertThat(state(Duty.RULES).failures()).isZero();
  }
}
