package dev.millrace.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.model.catalog.CommandId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

final class CommandNumbersTest {
  private final CommandNumbers numbers = new CommandNumbers(new Id128(1, 2));

  @Test
  void eachIdNamesTheLowestNumberWithoutAnAnswer() throws InterruptedException {
    SplittableRandom random = new SplittableRandom(1);
    List<CommandId> open = new ArrayList<>();
    for (int i = 1; i < 20_000; i++) {
      CommandId id = numbers.next();
      open.add(id);
      assertThat(id).isEqualTo(new CommandId(new Id128(1, 2), i, open.getFirst().number()));
      while (open.size() > random.nextInt(1, 50)) {
        numbers.completed(open.remove(random.nextInt(open.size())));
      }
    }
  }

  @Test
  void aCommandWaitsForOneThatIsTooFarBack() throws InterruptedException, ExecutionException {
    CommandId slow = numbers.next();
    for (int i = 1; i < CommandId.WINDOW; i++) {
      numbers.completed(numbers.next());
    }
    CompletableFuture<CommandId> next = new CompletableFuture<>();
    Thread waiting =
        Thread.ofPlatform()
            .start(() -> {
              try {
                next.complete(numbers.next());
              } catch (InterruptedException e) {
                next.completeExceptionally(e);
              }
            });
    while (waiting.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(next).isNotDone();
    numbers.completed(slow);
    assertThat(next.get().unanswered()).isEqualTo(CommandId.WINDOW + 1);
  }
}
