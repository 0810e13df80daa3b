package dev.millrace.catalog.raft;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.MasterId;
import dev.millrace.model.NodeId;
import dev.millrace.wire.peer.MasterCalls;
import dev.millrace.wire.peer.MasterCalls.Run;
import dev.millrace.wire.peer.MasterCalls.Seat;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the masters whose logs contradict what this one knows to be committed. Raft rules that
/// out, unless a master was set back to an earlier state and then voted. Thread-safe. See
/// `docs/design/membership-and-repair.md`.
///
/// Such a master is not listened to any more. The side that has a majority goes on, and the others
/// set their copies aside.
final class Divergence {
  private static final Logger LOG = LoggerFactory.getLogger(Divergence.class);

  private final Seat seat;
  private final CommitHistory history;
  private final MasterPeers masterPeers;
  private final Set<MasterId> diverged = ConcurrentHashMap.newKeySet();

  Divergence(Seat seat, CommitHistory history, MasterPeers masterPeers) {
    this.seat = seat;
    this.history = history;
    this.masterPeers = masterPeers;
  }

  CommitHistory history() {
    return history;
  }

  List<MasterId> masters() {
    return List.copyOf(diverged);
  }

  boolean has(MasterId master) {
    return diverged.contains(master);
  }

  /// Notes a master whose log has entries that contradict the history.
  void found(MasterId master) {
    if (diverged.add(master)) {
      LOG.error(
          "event=master-diverged other={} reason=\"{}\"",
          master,
          "its log lacks entries that were committed: start all masters, and see 'millrace health'");
    }
  }

  /// Compares the history with those of the masters of this group that are in these states.
  void compare(Collection<MasterCalls.State> states) {
    states.stream()
        .flatMap(state -> state.seat().stream())
        .filter(other -> other.group().equals(seat.group()))
        .forEach(other -> compare(other.master()));
  }

  /// Compares the history with that of another master.
  ///
  /// @return the last term in its history; absent when it does not answer. One of an older version
  ///   keeps no history, and has nothing to compare in any term
  Optional<Long> compare(MasterId other) {
    if (history.runs().isEmpty()) {
      return Optional.of(0L);
    }
    try {
      List<Run> theirs =
          masterPeers.ask(
              other.node(), MasterCalls.COMMITTED, new Seat(seat.lineage(), seat.group(), other));
      if (theirs.stream().anyMatch(history::contradicts)) {
        found(other);
      }
      return Optional.of(theirs.isEmpty() ? 0 : theirs.getLast().term());
    } catch (MillraceException e) {
      // An older version answers so to a call that it does not know.
      return e.code() == ErrorCode.UNAVAILABLE
          ? seatOf(other.node()).map(_ -> Long.MAX_VALUE)
          : Optional.empty();
    }
  }

  /// Forgets the masters that were removed, or have set their copies aside.
  ///
  /// @return those of the others that answer
  List<NodeId> remaining() {
    diverged.removeIf(master -> !masterPeers.hasRole(master.node()));
    return masters().stream()
        .filter(master -> {
          Optional<Seat> now = seatOf(master.node());
          if (now.filter(its -> its.group().equals(seat.group()) && !its.master().equals(master))
              .isPresent()) {
            diverged.remove(master);
          }
          return now.isPresent() && has(master);
        })
        .map(MasterId::node)
        .toList();
  }

  private Optional<Seat> seatOf(NodeId node) {
    return masterPeers.state(node).join().flatMap(MasterCalls.State::seat);
  }
}
