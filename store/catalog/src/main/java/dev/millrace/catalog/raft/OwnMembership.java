package dev.millrace.catalog.raft;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.Lineage;
import dev.millrace.model.Master;
import dev.millrace.model.NodeId;
import dev.millrace.wire.peer.MasterCalls;
import dev.millrace.wire.peer.MasterCalls.Seat;
import dev.millrace.wire.peer.MasterCalls.State;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this master among the voters: opens its copy of the catalog, opens it again after a
/// failure, replaces it when it is unfit, and asks the leader for a seat until it has one. See
/// decision 26.
///
/// ```
/// CLOSED ──opened──► OPEN ──claim granted──► SEATED ──failure──► CLOSED
///    ▲
///    └── new incarnation granted ◄── empty, damaged, copied, moved, removed, diverged,
///                                     of an older lineage
/// ```
///
/// [#open], [#step] and [#close] are for one thread at a time; the rest is thread-safe.
final class OwnMembership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OwnMembership.class);
  private static final String DIVERGED = "it has committed changes that another master lacks";

  private static final Duration LONGEST_BACK_OFF = Duration.ofSeconds(4);

  /// A copy that worked for so long is opened again without a back-off.
  private static final Duration STABLE_AFTER = Duration.ofSeconds(30);

  private final CatalogConfig config;
  private final Replication replication;
  private final MasterPeers masterPeers;
  private final MasterFolder folder;
  private final DivergedCopies divergedCopies;
  private final Runnable onRoleChange;
  private final Clock clock = Clock.system();

  private volatile @Nullable Replica replica;

  /// Why a new incarnation is wanted.
  private volatile @Nullable String unfit;

  /// Tells whether the copy in the folder has diverged. It is null before the copy was opened.
  private volatile @Nullable Divergence divergence;

  private volatile String whyClosed = "";
  private volatile String notice = "";
  private long comparedTerm;
  private long lineageHeard;
  private long lastTryNanos = clock.nanoTime();
  private long backOffNanos;

  OwnMembership(
      CatalogConfig config,
      Replication replication,
      MasterPeers masterPeers,
      Runnable onRoleChange) {
    this.config = config;
    this.replication = replication;
    this.masterPeers = masterPeers;
    this.folder = new MasterFolder(config);
    this.divergedCopies = new DivergedCopies(config);
    this.onRoleChange = onRoleChange;
  }

  DivergedCopies divergedCopies() {
    return divergedCopies;
  }

  Optional<Replica> replica() {
    return Optional.ofNullable(replica);
  }

  State state() {
    Replica open = replica;
    Duration delay = replication.slowness().get().delay();
    return open == null
        ? new State(Optional.empty(), 0, false, whyClosed, divergedCopies.problems(), delay)
        : new State(
            Optional.of(open.seat()),
            open.term(),
            open.catalog().hasRoom(),
            isDiverged() ? DIVERGED : Objects.requireNonNullElse(unfit, notice),
            divergedCopies.problems(),
            delay);
  }

  /// Whether nothing is known against this copy.
  boolean isFit() {
    return unfit == null && !isDiverged();
  }

  private boolean isDiverged() {
    Divergence known = divergence;
    return known != null && !known.masters().isEmpty();
  }

  /// Asks for this copy to be replaced as soon as a majority stands without it.
  void retire(String reason) {
    unfit = reason;
  }

  /// Verifies the tables, and retires the copy if they are damaged.
  void verify(Replica open) {
    try {
      open.catalog().verify();
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.CORRUPT_CATALOG) {
        retire(String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  /// Keeps something for a person to read, until the process ends.
  void report(String what) {
    notice = what;
  }

  /// Tries to open the copy.
  ///
  /// @throws MillraceException what neither time nor other masters can repair
  void open() {
    lastTryNanos = clock.nanoTime();
    try {
      divergedCopies.look();
      Collection<State> others = masterPeers.states(masterPeers.others()).values();
      others.forEach(other ->
          other.seat().ifPresent(seat -> lineageHeard = Math.max(lineageHeard, seat.lineage())));
      FolderIdentity identity = folder.check(lineage());
      Divergence known = watch(identity);
      known.compare(others);
      if (yieldToDiverged(known)) {
        identity = folder.check(lineage());
      }
      long doubtfulTerm = folder.votes(identity).doubtfulTerm().orElse(0);
      long highestTerm = others.stream().mapToLong(State::term).max().orElse(doubtfulTerm);
      // Without a new incarnation the term is kept: a term that is too high costs only an election.
      if (doubtfulTerm > highestTerm + 1
          && reincarnate(
              "its vote file names term " + doubtfulTerm + ", the others know " + highestTerm)) {
        identity = folder.check(lineage());
      }
      folder.settle(identity);
      replica =
          new Replica(
              config,
              replication,
              identity.seat(),
              folder.votes(identity),
              watch(identity),
              onRoleChange);
      LOG.info("event=master-up master={} lineage={}", identity.seat().master(), identity.life());
      onRoleChange.run();
    } catch (MillraceException e) {
      down(e);
      if (e.code().kind() == ErrorCode.Kind.USER || masterPeers.others().isEmpty()) {
        throw e;
      }
    }
  }

  /// What is known of the copy stays known when it is opened again.
  private Divergence watch(FolderIdentity identity) {
    Divergence known = divergence;
    if (known == null) {
      known = new Divergence(identity.seat(), folder.history(), masterPeers);
      divergence = known;
    }
    return known;
  }

  /// Sets this copy aside if a master that contradicts it leads a majority without this one.
  private boolean yieldToDiverged(Divergence known) {
    for (NodeId other : known.remaining()) {
      if (reincarnate(
          DIVERGED,
          () ->
              masterPeers.ask(
                  other, MasterCalls.NEW_INCARNATION, replication.addresses().raft()))) {
        return true;
      }
    }
    return false;
  }

  /// Compares the histories once in each term. Two leaders may have had the same term, and then the
  /// entries of one need not displace those of the other.
  private void compareWithLeader(Replica open, Divergence known) {
    long term = open.term();
    if (term > comparedTerm
        && open.leaderId()
            .filter(leader -> !leader.equals(open.self().id()))
            .flatMap(known::compare)
            .filter(last -> last >= term)
            .isPresent()) {
      comparedTerm = term;
    }
  }

  private long lineage() {
    return Math.max(lineageHeard, masterPeers.map().lineage());
  }

  void step() {
    replica().flatMap(Replica::failure).ifPresent(this::down);
    if (replica().filter(open -> open.seat().lineage() < lineage()).isPresent()) {
      down(MasterPeers.unavailable("the cluster has begun lineage " + lineage()));
    }
    if (!divergedCopies.isEmpty()) {
      divergedCopies.look();
    }
    boolean wanted = masterPeers.hasRole(config.self());
    Divergence known = divergence;
    if (wanted && known != null) {
      replica().ifPresent(open -> compareWithLeader(open, known));
      yieldToDiverged(known);
    }
    String reason = unfit;
    boolean due = clock.nanoTime() - lastTryNanos >= backOffNanos;
    if (wanted && due && reason != null && !masterPeers.others().isEmpty()) {
      reincarnate(reason);
    }
    if (wanted && due && replica == null) {
      open();
    }
    Replica open = replica;
    if (open != null) {
      open.keepFiles();
      if (wanted && unfit == null) {
        claim(open);
      }
    }
  }

  private void down(MillraceException why) {
    String reason = String.valueOf(why.getMessage());
    if (!reason.equals(whyClosed) && Files.exists(FolderIdentity.file(config.folder()))) {
      LOG.warn("event=master-down reason=\"{}\"", reason);
    }
    whyClosed = reason;
    if (why.code().kind() == ErrorCode.Kind.CORRUPT) {
      retire(reason);
    }
    boolean wasSteady = clock.nanoTime() - lastTryNanos > STABLE_AFTER.toNanos();
    backOffNanos =
        wasSteady
            ? 0
            : Math.clamp(2 * backOffNanos, Ticker.PAUSE.toNanos(), LONGEST_BACK_OFF.toNanos());
    close();
  }

  /// Begins with an empty folder under a new name, if the leader gives one.
  private boolean reincarnate(String reason) {
    return reincarnate(
        reason,
        () -> masterPeers.askLeader(MasterCalls.NEW_INCARNATION, replication.addresses().raft()));
  }

  private boolean reincarnate(String reason, Supplier<Seat> request) {
    Seat seat;
    try {
      seat = request.get();
    } catch (MillraceException e) {
      LOG.info("event=master-awaits-incarnation reason=\"{}\"", e.getMessage());
      return false;
    }
    if (seat.lineage()
        < Math.max(
            lineage(), CatalogFolder.lineage(config.folder()).map(Lineage::life).orElse(0L))) {
      return false;
    }
    close();
    folder.beginAs(masterPeers.map().cluster(), seat, lacksCommitted(seat));
    divergence = null;
    comparedTerm = 0;
    unfit = null;
    divergedCopies.look();
    LOG.info("event=master-new-incarnation master={} reason=\"{}\"", seat.master(), reason);
    return true;
  }

  /// Whether the group that gave a new seat lacks entries that this copy knows to be committed. The
  /// copy may be unfit for another reason, too.
  private boolean lacksCommitted(Seat granted) {
    if (divergence == null && CatalogFolder.lineage(config.folder()).isPresent()) {
      FolderIdentity identity = MasterFolder.identity(config.folder());
      if (identity.inCluster() && identity.group().equals(granted.group())) {
        watch(identity);
      }
    }
    Divergence known = divergence;
    if (known != null) {
      known.compare(masterPeers.states(masterPeers.others()).values());
    }
    return isDiverged();
  }

  private void claim(Replica open) {
    VoterSet voters = open.voterSet();
    Optional<Master> recorded =
        voters.of(config.self()).filter(voter -> voter.id().equals(open.self().id()));
    if (recorded.isPresent() && voters.current().size() == 1) {
      return;
    }
    if (recorded.isPresent() && !recorded.get().raft().equals(open.self().raft())) {
      retire("its address was " + recorded.get().raft() + " and is " + open.self().raft());
    } else if (recorded.isEmpty() || open.leader().isEmpty()) {
      MasterCalls.Claim claim =
          new MasterCalls.Claim(open.seat(), open.self().raft(), recorded.isPresent());
      // One try at each master: a search for the leader would keep this thread from its other work.
      for (NodeId other : masterPeers.others()) {
        try {
          if (!masterPeers.ask(other, MasterCalls.CLAIM_SEAT, claim)) {
            retire("it was removed as a voter");
          }
          return;
        } catch (MillraceException e) {
          LOG.debug("event=master-awaits-seat asked={} reason=\"{}\"", other, e.getMessage());
        }
      }
    }
  }

  @Override
  public void close() {
    Replica open = replica;
    if (open != null) {
      replica = null;
      open.close();
      onRoleChange.run();
    }
  }
}
