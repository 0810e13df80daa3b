package dev.millrace.net.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Check;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Rejects replayed chunk requests to a storage node by remembering their nonces, in bounded
/// memory. Each request carries a nonce and a short-lived access token that a master has issued.
/// Thread-safe.
///
/// A nonce is forgotten only by *retiring* its token, which is rejected from then on. The client
/// then asks a master for a new token, as it does after an expiry. Tokens are retired in two cases:
///
/// - If there are too many nonces, the expired tokens are retired. If that isn't enough, so is the
///   token with the most nonces.
/// - If there are too many tokens, the one that expires first is retired.
///
/// The nonces are lost at a restart, so the caller must refuse the tokens of earlier starts, with
/// [dev.millrace.wire.access.ChunkToken#matchesNodeRun].
///
/// Tokens are identified by their expiry time, so tokens that expire in the same millisecond are
/// retired together.
final class ReplayFilter {
  /// This many nonces take about 7 MiB.
  static final int MAX_NONCES = 131_072;

  /// This many tokens take about 2 MiB. A client that uploads directly to the storage nodes uses a
  /// separate token for each chunk.
  static final int MAX_TOKENS = 8192;

  enum Verdict {
    FIRST,
    REPEATED,

    /// The request may be a replay, because the nonces of its token are not known.
    RETIRED
  }

  private final int maxNonces;
  private final int maxTokens;
  private final LongSupplier leaderMillis;

  /// The nonces seen, keyed by their token's expiry time. An empty set marks a retired token.
  /// Entries are never removed merely because time has passed, since the leader's clock can go
  /// backwards.
  @GuardedBy("this")
  private final NavigableMap<Long, Set<Long>> nonces = new TreeMap<>();

  @GuardedBy("this")
  private int nonceCount;

  /// Tokens that expire at this time or earlier are retired, and need no entry in `nonces`.
  @GuardedBy("this")
  private long retiredThroughMillis = Long.MIN_VALUE;

  /// @param leaderMillis this node's estimate of the leader's time, by which tokens expire
  ReplayFilter(int maxNonces, int maxTokens, LongSupplier leaderMillis) {
    Check.that(maxNonces > maxTokens, "%d nonces for %d tokens", maxNonces, maxTokens);
    this.maxNonces = maxNonces;
    this.maxTokens = maxTokens;
    this.leaderMillis = leaderMillis;
  }

  /// Checks whether a correctly signed request is a replay, and remembers its nonce.
  ///
  /// @param untilMillis the token's expiry time
  synchronized Verdict checkAndRemember(long untilMillis, long nonce) {
    if (untilMillis <= retiredThroughMillis) {
      return Verdict.RETIRED;
    }
    Set<Long> seen = nonces.get(untilMillis);
    if (seen == null) {
      seen = new HashSet<>();
      nonces.put(untilMillis, seen);
    } else if (seen.isEmpty()) {
      return Verdict.RETIRED;
    }
    if (!seen.add(nonce)) {
      return Verdict.REPEATED;
    }
    nonceCount++;
    makeRoom(leaderMillis.getAsLong());
    return Verdict.FIRST;
  }

  @GuardedBy("this")
  private void makeRoom(long nowMillis) {
    if (nonces.size() > maxTokens) {
      retiredThroughMillis = nonces.firstKey();
      nonceCount -= nonces.pollFirstEntry().getValue().size();
    }
    if (nonceCount > maxNonces) {
      for (long expired : nonces.headMap(nowMillis, /* inclusive= */ true).keySet()) {
        retire(expired);
      }
    }
    if (nonceCount > maxNonces) {
      retire(
          Collections.max(nonces.entrySet(), Comparator.comparingInt(one -> one.getValue().size()))
              .getKey());
    }
  }

  @GuardedBy("this")
  private void retire(long untilMillis) {
    nonceCount -= Objects.requireNonNull(nonces.put(untilMillis, Set.of())).size();
  }

  /// How many nonces and tokens are in memory.
  synchronized int size() {
    return nonces.size() + nonces.values().stream().mapToInt(Set::size).sum();
  }
}
