package dev.millrace.node.cluster;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.ClusterView;
import dev.millrace.net.Periodic;
import dev.millrace.net.Registration;
import dev.millrace.net.Term;
import dev.millrace.net.peer.Peers;
import dev.millrace.net.peer.Procedures;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.peer.Service;
import dev.millrace.wire.seal.MasterKeys;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the master keys of a master or a gateway equal to those of the leading master.
/// Thread-safe.
///
/// A rotation has two rounds. First every holder gets the new key, and only opens with it. Then
/// every holder seals with it. So no node meets a key that it lacks.
///
/// All masters must take part in the first round, and all gateways that are not lost. So a later
/// leader has each key that may be in use, and a key that it lacks was never used and can be
/// replaced. Keys are fetched and never pushed, so a deposed leader can't replace one.
public final class ClusterKeys {
  private static final Procedure<Done, Bytes> FETCH =
      new Procedure<>(Service.KEYS, "fetch-keys", Codec.NOTHING, Codec.BYTES);
  private static final Procedure<Done, Done> REFRESH =
      new Procedure<>(Service.BULK_ORDERS, "refresh-keys", Codec.NOTHING, Codec.NOTHING);

  private static final Duration PATIENCE = Duration.ofSeconds(15);

  /// A holder that missed a rotation has its key after this time.
  private static final Duration REFRESH_EVERY = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(ClusterKeys.class);

  private final MasterKeys keys;
  private final ClusterView view;
  private final Peers peers;
  private final Runnable changed;
  private final ReentrantLock rotating = new ReentrantLock();

  /// @param changed told when the keys may have changed
  public ClusterKeys(MasterKeys keys, ClusterView view, Peers peers, Runnable changed) {
    this.keys = keys;
    this.view = view;
    this.peers = peers;
    this.changed = changed;
  }

  /// Gets the keys for a home that has none yet, and stores them in `file`.
  ///
  /// @throws MillraceException as [Peers#callLeader]
  public static MasterKeys fetch(Peers peers, Path file, SecureRandom random) {
    return MasterKeys.receive(file, peers.callLeader(FETCH, Done.DONE, PATIENCE), random);
  }

  /// Follows the leading master's keys.
  public Registration follow(Procedures procedures) {
    return Registration.of(
        procedures.serve(REFRESH, (_, _) -> refresh()),
        new Periodic("keys", REFRESH_EVERY, this::refresh));
  }

  /// One at a time, so that an older answer is not adopted after a newer one.
  private synchronized Done refresh() {
    keys.adopt(peers.callLeader(FETCH, Done.DONE, PATIENCE));
    changed.run();
    return Done.DONE;
  }

  /// Gives the keys out while this master leads.
  public Registration lead(Term term, Procedures procedures) {
    return procedures.serve(
        FETCH,
        (_, _) -> {
          Bytes exported = keys.export();
          term.confirm();
          return exported;
        });
  }

  /// Makes a new key the current one at all holders.
  ///
  /// @return its number
  /// @throws MillraceException PRECONDITION_FAILED when a holder did not get it. The key is not in
  ///   use then
  public int rotate(Term term) {
    rotating.lock();
    try {
      keys.prepareKey();
      distribute((holder, failure) -> {
        throw new MillraceException(
            ErrorCode.PRECONDITION_FAILED,
            "key rotation: node "
                + holder.id().brief()
                + " did not get the new key: start it or remove it, then rotate again",
            failure);
      });
      term.confirm();
      int number = keys.addKey();
      distribute((holder, failure) ->
          LOG.warn(
              "event=key-not-current node={} reason=\"{}\"", holder.id(), failure.getMessage()));
      return number;
    } finally {
      rotating.unlock();
    }
  }

  private void distribute(BiConsumer<Member, MillraceException> failed) {
    for (Member member : view.map().members()) {
      if (member.has(Role.MASTER)
          || (member.has(Role.GATEWAY) && member.liveness() != Liveness.LOST)) {
        try {
          peers.call(member.id(), REFRESH, Done.DONE, PATIENCE);
        } catch (MillraceException e) {
          failed.accept(member, e);
        }
      }
    }
  }
}
