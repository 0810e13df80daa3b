package dev.millrace.sandbox.supervision;

import static dev.millrace.sandbox.Runs.LIMITS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.cgroup.MemoryGroups;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What an attempt makes of its control group. The group contains the program, which ends with its
/// input, and another process, which only the group can reach.
@Timeout(60)
final class SupervisedProcessTest {
  private final MemoryGroups groups = new MemoryGroups();
  private final MemoryGroups.Group group = groups.create("a1");
  private final AtomicLong nowMillis = new AtomicLong();
  private final Semaphore looks = new Semaphore(0);
  private final Clock clock =
      new Clock() {
        @Override
        public long currentMillis() {
          return nowMillis.get();
        }

        @Override
        public long nanoTime() {
          looks.release();
          return TimeUnit.MILLISECONDS.toNanos(nowMillis.get());
        }
      };
  private Process other;
  private SupervisedProcess supervised;

  @BeforeEach
  void start() throws IOException {
    Process program = new ProcessBuilder("cat").start();
    other = new ProcessBuilder("sleep", "1000").start();
    group.limit(LIMITS);
    group.add(program);
    group.add(other);
    supervised =
        SupervisedProcess.watch(
            new SupervisedProcess.Parts(
                program, group, LIMITS, () -> true, () -> {}, () -> {}, TemporaryFiles.none()),
            clock);
  }

  @AfterEach
  void close() {
    supervised.close();
    groups.close();
  }

  private void assertEnds(SandboxEnd end) {
    assertThat(supervised.await()).isEqualTo(end);
    assertThat(other.toHandle().isAlive()).as("the other process is alive").isFalse();
    assertThat(groups.names()).isEmpty();
  }

  @Test
  void theProgramIsEndedWhenAnotherProcessIsKilledForMemory() {
    group.allocate(LIMITS.memoryBytes() + 1);
    assertEnds(new SandboxEnd.OutOfMemory(LIMITS.memoryBytes()));
    assertThat(supervised.memoryPeakBytes()).isEqualTo(LIMITS.memoryBytes());
  }

  @Test
  void whatWasUsedIsStillKnownWhenTheGroupIsGone() throws IOException {
    group.compute(5);
    assertThat(supervised.cpuNanos()).isEqualTo(5);
    group.compute(7);
    group.allocate(1000);
    supervised.stdin().close();
    assertEnds(new SandboxEnd.Exited(0));
    assertThat(supervised.cpuNanos()).isEqualTo(12);
    assertThat(supervised.memoryPeakBytes()).isEqualTo(1000);
  }

  @Test
  void theTimeLimitCanBeginAgainUntilItIsReached() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      assertThat(supervised.restartTimeLimit()).isTrue();
      nowMillis.addAndGet(LIMITS.timeMillis() - 1);
      looks.drainPermits();
      looks.acquire();
    }
    nowMillis.incrementAndGet();
    assertThat(supervised.await()).isInstanceOf(SandboxEnd.OutOfTime.class);
    assertThat(supervised.restartTimeLimit()).isFalse();
  }

  @Test
  void aKillThawsAPausedGroupSoThatItsProcessesDie() {
    supervised.pause();
    group.compute(5);
    assertThat(supervised.cpuNanos()).isZero();
    supervised.kill();
    assertEnds(new SandboxEnd.Signalled(9));
  }
}
