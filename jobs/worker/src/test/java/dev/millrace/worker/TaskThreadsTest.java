package dev.millrace.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TaskThreadsTest {
  private final TaskThreads threads = new TaskThreads(1);
  private final Semaphore never = new Semaphore(0);

  @AfterEach
  void release() {
    never.release();
    threads.shutdown();
  }

  @Test
  void workThatWaitedForALostThreadGetsAnotherOne() {
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    threads.execute(never::acquireUninterruptibly);
    threads.execute(() -> next.complete(true));
    assertThat(next).isNotDone();
    threads.replaceLostThread();
    assertThat(next.join()).isTrue();
  }

  @Test
  void theEndWaitsForAllWorkExceptThatOfLostThreads() {
    AtomicBoolean ran = new AtomicBoolean();
    threads.execute(never::acquireUninterruptibly);
    threads.execute(() -> ran.set(true));
    threads.shutdown();
    threads.replaceLostThread();
    threads.awaitEnd();
    assertThat(ran).isTrue();
  }
}
