package dev.millrace.catalog.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

/// Polls voters until a quorum agrees, using few requests. A poll first asks the voters that formed
/// the last quorum, and asks the others only if those are too few or too slow. Responses are never
/// reused between polls. Thread-safe.
///
/// @param <V> the type that identifies a voter
final class QuorumPolls<V> {
  /// Every 256th poll asks all voters at once, to find out which are currently fastest.
  static final int FULL_POLL_INTERVAL = 256;

  private final Duration hedgeDelay;
  private final AtomicLong count = new AtomicLong();
  private volatile Set<V> lastMajority = Set.of();

  /// @param hedgeDelay how long to wait for a response before asking the other voters
  QuorumPolls(Duration hedgeDelay) {
    this.hedgeDelay = hedgeDelay;
  }

  /// Returns the voters that agree, stopping as soon as they form a quorum.
  ///
  /// @param question asks one voter, and must complete within a time limit. A failure counts as
  ///   disagreement
  Set<V> run(
      List<V> voters,
      Function<V, CompletableFuture<Boolean>> question,
      Predicate<Set<V>> isMajority) {
    Set<V> first = count.incrementAndGet() % FULL_POLL_INTERVAL == 0 ? Set.of() : lastMajority;
    // Each response is the voter if it agrees, or empty if it doesn't.
    BlockingQueue<Optional<V>> responses = new LinkedBlockingQueue<>();
    List<V> notYetAsked = new ArrayList<>();
    for (V voter : voters) {
      if (first.contains(voter)) {
        ask(voter, question, responses);
      } else {
        notYetAsked.add(voter);
      }
    }
    Set<V> agreeing = new HashSet<>();
    try {
      for (int left = voters.size(); left > 0 && !isMajority.test(agreeing); left--) {
        // `left` counts the voters whose responses haven't been read. If it exceeds the number not
        // yet asked, a request is outstanding, so wait briefly for it. `response` is null if that
        // wait times out or nothing is outstanding. Then, or if a voter disagrees, ask the rest.
        Optional<V> response =
            left > notYetAsked.size()
                ? responses.poll(hedgeDelay.toNanos(), TimeUnit.NANOSECONDS)
                : null;
        if (response == null || response.isEmpty()) {
          notYetAsked.forEach(voter -> ask(voter, question, responses));
          notYetAsked.clear();
        }
        (response == null ? responses.take() : response).ifPresent(agreeing::add);
      }
    } catch (InterruptedException e) {
      throw MasterPeers.interrupted(e);
    }
    if (isMajority.test(agreeing) && !agreeing.equals(lastMajority)) {
      lastMajority = Set.copyOf(agreeing);
    }
    return agreeing;
  }

  private void ask(
      V voter,
      Function<V, CompletableFuture<Boolean>> question,
      BlockingQueue<Optional<V>> responses) {
    CompletableFuture<?> _ =
        question
            .apply(voter)
            .exceptionally(_ -> false)
            .thenAccept(agrees -> responses.add(agrees ? Optional.of(voter) : Optional.empty()));
  }
}
