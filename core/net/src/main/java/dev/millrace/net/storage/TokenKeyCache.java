package dev.millrace.net.storage;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.LruMap;
import dev.millrace.base.MillraceException;
import dev.millrace.model.cluster.ClusterMap;
import dev.millrace.net.ClusterView;
import dev.millrace.net.peer.Peers;
import dev.millrace.wire.access.TransferCalls;
import dev.millrace.wire.proto.TransferMessages.KeyName;
import java.util.Optional;

/// Caches the keys with which this storage node verifies tokens. They are fetched from the leader
/// ahead of time, so that requests don't wait during an election. Thread-safe.
///
/// Each hour has its own key, whose number is the count of hours since 1970.
final class TokenKeyCache {
  /// The cache holds the keys of the last hour, this one and the next, and one to be replaced.
  private static final int CACHED_KEYS = 4;

  private final ClusterView view;
  private final Peers peers;
  private final LruMap<KeyName, TokenKey> keys = new LruMap<>(CACHED_KEYS);

  TokenKeyCache(ClusterView view, Peers peers) {
    this.view = view;
    this.peers = peers;
  }

  void fetchAhead() {
    int now = TokenIssuer.keyNumber(view.leaderMillis());
    key(now);
    key(now + 1);
  }

  Optional<TokenKey> key(int number) {
    ClusterMap map = view.map();
    KeyName name =
        KeyName.newBuilder()
            .setLineage(map.lineage())
            .setMasterKey(map.masterKey())
            .setNumber(number)
            .build();
    return keys.get(name).or(() -> Optional.of(fetch(name)));
  }

  private TokenKey fetch(KeyName name) {
    try {
      TokenKey key =
          new TokenKey(peers.callLeader(TransferCalls.KEY, name, LeaseAndTokenService.TIMEOUT));
      keys.put(name, key);
      return key;
    } catch (MillraceException e) {
      // The caller isn't authenticated yet, so the message reveals nothing about the masters.
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "token: it can't be checked now: try again in a moment", e);
    }
  }
}
