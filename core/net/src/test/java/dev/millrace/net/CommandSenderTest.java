package dev.millrace.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class CommandSenderTest {
  private static final CatalogCommand<Done> COMMAND = new CatalogCommand.Touch(Optional.empty());

  /// A second passes with each attempt.
  private final Master master = new Master();

  private final CommandSender sender =
      new CommandSender(
          master, master, new IdSource(master, new SplittableRandom(1)), Duration.ZERO);

  /// Fails as it is told, then answers.
  private static final class Master implements CatalogMaster, Clock {
    private final Deque<ErrorCode> failures = new ArrayDeque<>();
    private final List<CommandId> ids = new ArrayList<>();
    private final List<Duration> waits = new ArrayList<>();
    private int sessions = 4;
    private int slowdown = 1;
    private int pausedAttempts;

    @Override
    @SuppressWarnings("unchecked") // the one command returns this
    public <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost) {
      ids.add(id);
      waits.add(atMost);
      if (!failures.isEmpty()) {
        throw new MillraceException(failures.remove(), "catalog: told to fail: this is a test");
      }
      if (pausedAttempts-- > 0) {
        throw new MillraceException(ErrorCode.UNAVAILABLE, "catalog: paused: this is a test")
            .with(ErrorInfo.REASON, ErrorInfo.CATALOG_PAUSED);
      }
      return (R) Done.DONE;
    }

    @Override
    @SuppressWarnings("unchecked") // the one query returns this
    public <R> R query(CatalogQuery<R> query) {
      return (R) Integer.valueOf(sessions);
    }

    @Override
    public long currentMillis() {
      return 0;
    }

    @Override
    public long nanoTime() {
      return Duration.ofSeconds(ids.size()).toNanos();
    }

    @Override
    public Clock paced() {
      return new Clock() {
        @Override
        public long currentMillis() {
          return 0;
        }

        @Override
        public long nanoTime() {
          return Master.this.nanoTime() / slowdown;
        }
      };
    }

    @Override
    public void close() {}
  }

  private void assertFails(ErrorCode code) {
    assertThatThrownBy(() -> sender.execute(COMMAND))
        .isInstanceOfSatisfying(MillraceException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void commandsAreNumberedInTheSessionOfTheProcess() {
    sender.execute(COMMAND);
    sender.execute(COMMAND);
    CommandId first = master.ids.getFirst();
    assertThat(first.session().high()).isEqualTo(4);
    assertThat(master.ids)
        .containsExactly(
            new CommandId(first.session(), 1, 1), new CommandId(first.session(), 2, 2));
  }

  @Test
  void aCommandWhoseAnswerWasLostIsSentAgainUnderItsId() {
    master.failures.addAll(
        List.of(
            ErrorCode.TIMEOUT, ErrorCode.UNAVAILABLE, ErrorCode.DISK_FULL, ErrorCode.HOME_VERSION));
    assertThat(sender.execute(COMMAND)).isEqualTo(Done.DONE);
    assertThat(master.ids).hasSize(5).containsOnly(master.ids.getFirst());
    assertThat(master.waits).startsWith(Duration.ofSeconds(15), Duration.ofSeconds(14));
    sender.execute(COMMAND);
    assertThat(master.ids.getLast().unanswered()).isEqualTo(2);
  }

  @Test
  void aRefusalIsTheOutcomeWhateverWasLostBefore() {
    master.failures.addAll(List.of(ErrorCode.TIMEOUT, ErrorCode.PRECONDITION_FAILED));
    assertFails(ErrorCode.PRECONDITION_FAILED);
    assertThat(master.ids).hasSize(2);
  }

  @Test
  void whatWasNotDoneForSureFailsAtOnce() {
    for (ErrorCode code : List.of(ErrorCode.UNAVAILABLE, ErrorCode.DISK_FULL, ErrorCode.BUSY)) {
      master.failures.add(code);
      assertFails(code);
    }
    assertThat(master.ids).hasSize(3);
  }

  @Test
  void anOverloadedNodeWaitsLongerForTheOutcome() {
    master.slowdown = 4;
    master.failures.addAll(Collections.nCopies(50, ErrorCode.TIMEOUT));

    assertThat(sender.execute(COMMAND)).isEqualTo(Done.DONE);
  }

  @Test
  void afterFifteenSecondsTheOutcomeIsUnknown() {
    master.failures.add(ErrorCode.TIMEOUT);
    for (int i = 0; i < 50; i++) {
      master.failures.add(ErrorCode.UNAVAILABLE);
    }
    assertFails(ErrorCode.TIMEOUT);
    assertThat(master.ids).hasSize(15);
  }

  @Test
  void aCommandWaitsForAPausedCatalogAndThenFailsWithoutDoubt() {
    master.pausedAttempts = 20;
    assertThat(sender.execute(COMMAND)).isEqualTo(Done.DONE);
    assertThat(master.waits.getLast()).isEqualTo(CommandSender.TOTAL_TIMEOUT);

    master.pausedAttempts = 100;
    assertFails(ErrorCode.UNAVAILABLE);
  }

  @Test
  void aForgottenSessionIsReplaced() {
    sender.execute(COMMAND);
    master.sessions = 2000;
    master.failures.add(ErrorCode.NO_SUCH_SESSION);
    sender.execute(COMMAND);
    assertThat(master.ids).extracting(id -> id.session().high()).containsExactly(4L, 4L, 2000L);
    assertThat(master.ids.getLast().number()).isEqualTo(1);
  }

  @Test
  void aCommandInDoubtIsNotSentInAnotherSession() {
    master.failures.addAll(List.of(ErrorCode.TIMEOUT, ErrorCode.NO_SUCH_SESSION));
    assertFails(ErrorCode.TIMEOUT);
    assertThat(master.ids).hasSize(2);
  }

  @Test
  void aClosedSenderSendsNothingAgain() {
    sender.close();
    master.failures.addAll(List.of(ErrorCode.TIMEOUT, ErrorCode.UNAVAILABLE));
    assertFails(ErrorCode.TIMEOUT);
    assertThat(master.ids).hasSize(1);
  }
}
