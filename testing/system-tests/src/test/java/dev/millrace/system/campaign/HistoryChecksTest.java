package dev.millrace.system.campaign;

import static dev.millrace.system.campaign.KeyOperation.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.campaign.KeyOperation.Outcome;
import dev.millrace.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The checks accept what a correct store may answer, and nothing else.
final class HistoryChecksTest {
  private static final KeyOperation A = done(put("a", 0), 1);

  @Test
  void aStaleOrTornReadIsNamed() {
    assertThat(check(A, done(put("b", 2), 3), read("a", 4))).get().asString().contains("read a");
    assertThat(check(A, read(ABSENT, 2))).isPresent();
    assertThat(check(A, read("torn", 2))).isPresent();
    assertThat(check(A, done(put(ABSENT, 2), 3), read("a", 4))).isPresent();
  }

  @Test
  void anUnansweredWriteTakesEffectLateOrNeverAndAtMostOnce() {
    KeyOperation unknown = put("b", 4);
    KeyOperation later = done(put("c", 8), 9);
    assertThat(check(A, unknown, read("a", 6))).isEmpty();
    assertThat(check(A, unknown, later, read("b", 10))).isEmpty();
    assertThat(check(A, unknown, read("b", 2))).isPresent();
    assertThat(check(A, unknown, read("b", 6), later, read("b", 10))).isPresent();
  }

  @Test
  void exactlyOneOfTwoConditionalPutsWins() {
    var first = KeyOperation.write("1", Optional.of("a"), "b", 2);
    var second = KeyOperation.write("2", Optional.of("a"), "c", 2);
    assertThat(check(A, done(first, 5), refused(second, 4))).isEmpty();
    assertThat(check(A, first, refused(second, 4))).isEmpty();
    assertThat(check(A, done(first, 5), done(second, 4))).isPresent();
    assertThat(check(A, refused(first, 5), refused(second, 4))).isPresent();
  }

  @Test
  void theSearchAgreesWithTryingEveryOrder() {
    var random = new SplittableRandom(Seeds.seed("histories"));
    List<String> values = List.of(ABSENT, "a", "b");
    Set<Boolean> verdicts = new HashSet<>();
    for (int round = 0; round < 2000; round++) {
      List<KeyOperation> history = new ArrayList<>();
      for (int client = 0; client < 6; client++) {
        long start = random.nextInt(10);
        long end = start + random.nextInt(6);
        String value = values.get(random.nextInt(3));
        var write =
            KeyOperation.write(
                "" + client, Optional.of(values.get(random.nextInt(3))), value, start);
        var choices =
            List.of(
                write,
                done(write, end),
                refused(write, end),
                put(value, start),
                done(put(value, start), end),
                read(value, start));
        history.add(choices.get(random.nextInt(choices.size())));
      }
      boolean verdict = hasOrder(history, ABSENT);
      assertThat(HistoryChecks.linearizable(history).isEmpty())
          .as("%s", history)
          .isEqualTo(verdict);
      verdicts.add(verdict);
    }
    assertThat(verdicts).hasSize(2);
  }

  private static boolean hasOrder(List<KeyOperation> left, String value) {
    for (KeyOperation next : left) {
      List<KeyOperation> rest = new ArrayList<>(left);
      rest.remove(next);
      if (next.isPossibleAt(value)
          && rest.stream().allMatch(it -> it.endNanos() >= next.startNanos())
          && hasOrder(rest, next.effect().orElse(value))) {
        return true;
      }
    }
    return left.stream().allMatch(it -> it.outcome() == Outcome.UNKNOWN);
  }

  @Test
  void eachAcknowledgedWriteIsStoredOnce() {
    var history = List.of(A, put("b", 2), refused(put("c", 2), 3), done(put(ABSENT, 4), 5));
    assertThat(HistoryChecks.durable(history, List.of(ABSENT, "a"), 9)).isEmpty();
    assertThat(HistoryChecks.durable(history, List.of(ABSENT, "b", "a"), 9)).isEmpty();
    assertThat(HistoryChecks.durable(history, List.of("a"), 4)).isEmpty();
    assertThat(HistoryChecks.durable(history, List.of("a"), 9)).isPresent();
    assertThat(HistoryChecks.durable(history, List.of(ABSENT, "b"), 9)).isPresent();
    assertThat(HistoryChecks.durable(history, List.of(ABSENT, "a", "a"), 9)).isPresent();
    assertThat(HistoryChecks.durable(history, List.of(ABSENT, "c", "a"), 9)).isPresent();
  }

  private static Optional<String> check(KeyOperation... history) {
    return HistoryChecks.linearizable(List.of(history));
  }

  private static KeyOperation put(String value, long start) {
    return KeyOperation.write("writer", Optional.empty(), value, start);
  }

  private static KeyOperation read(String value, long start) {
    return KeyOperation.read("reader", value, start, start + 1);
  }

  private static KeyOperation done(KeyOperation write, long end) {
    return write.answered(Outcome.DONE, end);
  }

  private static KeyOperation refused(KeyOperation write, long end) {
    return write.answered(Outcome.CONDITION_FAILED, end);
  }
}
