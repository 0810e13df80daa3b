package dev.millrace.catalog.raft;

import dev.millrace.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the leader does for its group without being asked, a step at each tick of a [Ticker]. Not
/// thread-safe.
final class Steward {
  private static final Logger LOG = LoggerFactory.getLogger(Steward.class);

  /// A follower that lacks entries and gets none for so many steps is sent a new one: Ratis does
  /// not fill a follower of an idle group (RATIS-2523). The wait doubles after each time.
  private static final int STEPS_BEFORE_TOUCH = 4;

  /// After so many steps the leader looks for the reason in its own log. Ratis tells no one when it
  /// can't read a closed segment.
  private static final int STEPS_BEFORE_PROBE = 12;

  /// A voter without the role keeps its seat for so many steps: the map may be of an earlier term.
  private static final int STEPS_WITHOUT_ROLE = 12;

  private final LeaderTerm term;
  private final Replica replica;
  private final Seats seats;
  private final Colleagues colleagues;
  private final OwnSeat seat;

  /// For how many steps each follower that lacks entries has been as it is.
  private final Map<Replica.Follower, Integer> stalled = new HashMap<>();

  private int stepsWithoutRole;
  private boolean logWasDamaged;

  Steward(LeaderTerm term, Seats seats, Colleagues colleagues, OwnSeat seat) {
    this.term = term;
    this.replica = term.replica();
    this.seats = seats;
    this.colleagues = colleagues;
    this.seat = seat;
  }

  void step() {
    if (!term.lasts()) {
      return;
    }
    seats.forgetRemovals();
    if (seats.takeRenewedTwice()) {
      seat.verify(replica);
      replica.catalog().checkpoint();
    }
    helpLaggards();
    if (logWasDamaged || (!replica.catalog().hasRoom() && term.othersHaveRoom())) {
      seats.handOver();
    }
    unseatFormerMasters();
  }

  private void helpLaggards() {
    long committed = replica.commitIndex();
    List<Replica.Follower> lagging =
        replica.followers().stream()
            .filter(follower -> follower.answers() && follower.matchIndex() < committed)
            .toList();
    stalled.keySet().retainAll(lagging);
    for (Replica.Follower follower : lagging) {
      int steps = stalled.merge(follower, 1, Integer::sum);
      if (steps == STEPS_BEFORE_PROBE) {
        replica.unreadableAfter(follower.matchIndex()).ifPresent(this::dropDamagedLog);
      } else if (steps >= STEPS_BEFORE_TOUCH && Integer.bitCount(steps) == 1) {
        term.touch("lagging follower");
      }
    }
  }

  /// The tables hold what the entry did. A checkpoint replaces it, here and for the follower.
  private void dropDamagedLog(long index) {
    LOG.warn("event=master-log-damaged entry={}", index);
    seat.report("its log was damaged at entry " + index + ", and a checkpoint has replaced it");
    logWasDamaged = true;
    replica.catalog().checkpoint();
  }

  private void unseatFormerMasters() {
    boolean ownMap = colleagues.map().leader().equals(Optional.of(replica.self().id().node()));
    Optional<NodeId> former =
        replica.electorate().current().stream()
            .map(voter -> voter.id().node())
            .filter(node -> ownMap && !colleagues.hasRole(node))
            .findFirst();
    stepsWithoutRole = former.isPresent() ? stepsWithoutRole + 1 : 0;
    if (stepsWithoutRole > STEPS_WITHOUT_ROLE) {
      stepsWithoutRole = 0;
      former.ifPresent(seats::remove);
    }
  }
}
