package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.catalog.state.CatalogCore;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.net.CatalogMaster;
import dev.millrace.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class CommandBatcherTest {
  private static final int WAITING = 65_536;

  private final BlockingQueue<PendingEntry> log = new LinkedBlockingQueue<>();
  private final CommandBatcher logged = new CommandBatcher(Clock.system(), log::add);

  private static CommandId id(long number) {
    return new CommandId(new Id128(0, 7), number, number);
  }

  private Object execute(long number, int sizeBytes, Duration timeout) {
    var command = new CatalogCommand.Touch(Optional.of("x".repeat(sizeBytes)));
    return logged.execute(id(number), command, timeout, PendingEntry.ANY_TERM);
  }

  /// Returns once the command has been queued.
  private Future<Object> submit(long number, int sizeBytes, Duration timeout) throws Exception {
    var result = new FutureTask<>(() -> execute(number, sizeBytes, timeout));
    Thread caller = Thread.ofVirtual().start(result);
    Await.until("a waiting caller", caller::getState, Thread.State.TIMED_WAITING::equals);
    return result;
  }

  private void complete(long number) throws InterruptedException {
    PendingEntry entry = log.take();
    assertThat(entry.entry().ids()).containsExactly(id(number));
    logged.entryDurable(entry);
    entry.complete(List.of(new CatalogCore.Outcome.Executed(number)));
    logged.entryEnded(entry);
  }

  @Test
  void aResentCommandWaitsForTheCopyThatIsInTheLog() throws Exception {
    assertThat(
            catchThrowableOfType(MillraceException.class, () -> execute(1, 9, Duration.ZERO))
                .code())
        .isEqualTo(ErrorCode.TIMEOUT);
    Future<Object> resent = submit(1, 9, Duration.ofHours(1));
    complete(1);

    assertThat(log).isEmpty();
    assertThat(resent.get()).isEqualTo(1L);
  }

  @Test
  void largeCommandsGoOneAtATimeAndThoseBehindThemAreNeverInDoubt() throws Exception {
    Future<Object> first = submit(1, CatalogMaster.LARGE_COMMAND_BYTES, Duration.ZERO);
    logged.entryDurable(log.element());
    Future<Object> second = submit(2, CatalogMaster.LARGE_COMMAND_BYTES, Duration.ZERO);
    assertThat(
            catchThrowableOfType(MillraceException.class, () -> execute(3, 9, Duration.ofHours(1))))
        .matches(MillraceException::isCatalogPaused);
    assertThat(log).hasSize(1);

    complete(1);
    complete(2);
    assertThat(List.of(first.get(), second.get())).containsExactly(1L, 2L);
    assertThat(log).isEmpty();
  }

  @Test
  void whileTheLogIsStuckOneCommandTooManyIsRefused() throws Exception {
    CommandBatcher batcher =
        new CommandBatcher(Clock.system(), entry -> entry.fail(ErrorCode.TIMEOUT, "stuck"));
    var numbers = new AtomicLong();
    Callable<ErrorCode> command =
        () ->
            catchThrowableOfType(
                    MillraceException.class,
                    () ->
                        batcher.execute(
                            id(numbers.incrementAndGet()),
                            TestMasters.bucket("lab"),
                            Duration.ofHours(1),
                            PendingEntry.ANY_TERM))
                .code();
    assertThat(command.call()).isEqualTo(ErrorCode.TIMEOUT);

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var answers = new ExecutorCompletionService<ErrorCode>(threads);
      for (int i = 0; i <= WAITING; i++) {
        var _ = answers.submit(command);
      }
      assertThat(answers.take().get()).isEqualTo(ErrorCode.BUSY);

      batcher.failWaiting(ErrorCode.UNAVAILABLE, "closed");
      for (int i = 0; i < WAITING; i++) {
        assertThat(answers.take().get()).isEqualTo(ErrorCode.UNAVAILABLE);
      }
    }
  }
}
