package dev.millrace.cluster.volume;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cluster.Roster;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Standing;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lets nodes leave without a loss: checks drains and removals, and ends drains. Thread-safe.
final class Departures {
  private final Roster roster;
  private final VolumeBook book;
  private final Fleet fleet;
  private final Repairs repairs;
  private final Ledger ledger;

  Departures(Roster roster, VolumeBook book, Fleet fleet, Repairs repairs, Ledger ledger) {
    this.roster = roster;
    this.book = book;
    this.fleet = fleet;
    this.repairs = repairs;
    this.ledger = ledger;
  }

  /// Begins a drain. One is checked at a time, so that two do not count on each other's nodes.
  synchronized void drain(NodeId node) {
    ledger.read(); // A policy may have been lowered a moment ago, to make this drain possible.
    book.load();
    Sites sites = fleet.sites();
    Optional<Site> site = sites.site(node);
    if (site.isEmpty()) {
      roster.setStanding(node, Standing.DRAINED);
    } else if (site.get().serving()) {
      if (site.get().lost()) {
        refuseLastShards(site.get());
        refuseLastCopy(site.get(), sites);
      }
      Optional<String> obstacle = obstacle(node, sites);
      if (obstacle.isPresent()
          && !sites.where(other -> other.presence() == Site.Presence.DOUBTFUL).isEmpty()) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE, "drain: " + sites.obstacles() + ": try again in a moment");
      }
      if (obstacle.isPresent()) {
        throw refusal(
            node,
            "its data fits nowhere else ("
                + obstacle.get()
                + "): add a node or a disk first; or, to continue with fewer copies, stop the node and run 'millrace remove "
                + node.brief()
                + " --lost'");
      }
      roster.setStanding(node, Standing.DRAINING);
    }
  }

  /// Why a node's volumes can't all be moved.
  private Optional<String> obstacle(NodeId node, Sites sites) {
    if (sites.where(site -> site.serving() && !site.id().equals(node)).isEmpty()) {
      return Optional.of("it is the last storage node, and has the last copy of everything");
    }
    RepairPlanner planner = repairs.planner(sites);
    for (VolumeFacts facts : needed(node).toList()) {
      if (!planner.fitsWithout(facts, node)) {
        StoragePolicy policy = facts.demanded(sites);
        return Optional.of(
            "the policy "
                + policy
                + " needs free space in "
                + sites.target(policy)
                + " of the other failure domains");
      }
    }
    return Optional.empty();
  }

  /// A node's volumes, without those that are lost and empty.
  private Stream<VolumeFacts> needed(NodeId node) {
    return book.of(node)
        .filter(facts -> facts.row().state() != Volume.State.LOST || !facts.unused());
  }

  void checkRemoval(NodeId node, boolean lost) {
    book.reload();
    Sites sites = fleet.sites();
    Site site = sites.site(node).orElse(null);
    if (site != null && site.member().standing() != Standing.DRAINED) {
      refuseLastShards(site);
    }
    if (site == null || needed(node).findAny().isEmpty()) {
      return;
    }
    if (!lost) {
      throw refusal(
          node,
          "it still holds copies: run 'millrace drain "
              + node.brief()
              + "' first, or add --lost if it will not come back");
    }
    fleet.ask(node);
    if (fleet.sites().site(node).flatMap(Site::inventory).isPresent()) {
      throw refusal(
          node,
          "it is not lost, and holds copies: run 'millrace drain "
              + node.brief()
              + "', or stop it first; if it was stolen, use --force");
    }
    refuseLastCopy(site, sites);
  }

  private void refuseLastCopy(Site site, Sites sites) {
    boolean counted = site.lost() && !ledger.read().counting();
    for (VolumeFacts facts : needed(site.id()).toList()) {
      boolean elsewhere =
          sites.members(facts.row()).stream()
                  .filter(other ->
                      !other.id().equals(site.id()) && other.ready() && facts.completeAt(other))
                  .count()
              >= facts.row().policy().needed();
      if (!elsewhere && (!counted || facts.demand().lost())) {
        throw lastCopy(site);
      }
    }
  }

  /// A former member of a stripe may still have the shards that lost files need.
  private void refuseLastShards(Site site) {
    if (book.all().stream().anyMatch(facts -> facts.row().striped() && facts.demand().lost())) {
      throw lastCopy(site);
    }
  }

  private MillraceException lastCopy(Site site) {
    return refusal(
        site.id(),
        "it may hold the last copy of some files: start it and drain it, or "
            + (fleet.sites().lackDisks()
                ? "mount the absent disks that 'millrace health' names"
                : "add --force to 'millrace remove' if it is gone for good"));
  }

  private static MillraceException refusal(NodeId node, String rest) {
    return new MillraceException(
        ErrorCode.PRECONDITION_FAILED, "node " + node.brief() + ": " + rest);
  }

  /// Marks the nodes as drained that no volume needs any more.
  void step() {
    book.load();
    for (Site site : draining(fleet.sites())) {
      if (needed(site.id()).findAny().isEmpty() && !keepsCopies(site) && !keepsShards(site)) {
        roster.setStanding(site.id(), Standing.DRAINED);
      }
    }
  }

  /// Whether a node has stray copies that are being dropped, or may be needed.
  private boolean keepsCopies(Site site) {
    return book.all().stream()
        .anyMatch(facts ->
            site.holding(facts.id()).isPresent()
                && (book.isClaimed(facts.id()) || !sufficient(facts)));
  }

  /// Whether a node has strays of a volume with shards that are being dropped, or may be needed.
  private boolean keepsShards(Site site) {
    Sites sites = fleet.sites();
    return book.all().stream()
        .filter(facts ->
            book.isClaimed(facts.id()) || facts.count().isEmpty() || facts.unreadableCount() > 0)
        .flatMap(facts ->
            (facts.row().striped() ? sites.parts(facts.id()) : sites.shards(facts.id())).stream())
        .anyMatch(part -> part.node().equals(site.id()));
  }

  /// Whether a member has all chunks that are left, so that no stray is needed.
  private boolean sufficient(VolumeFacts facts) {
    return fleet.sites().members(facts.row()).stream()
        .anyMatch(member ->
            facts.copy(member).isPresent() && facts.lacking(member) <= facts.unreadableCount());
  }

  private static List<Site> draining(Sites sites) {
    return sites.where(site -> site.member().standing() == Standing.DRAINING);
  }

  List<Problem> problems() {
    Sites sites = fleet.sites();
    return draining(sites).stream()
        .flatMap(site ->
            obstacle(site.id(), sites).stream()
                .map(why ->
                    new Problem(
                        "the drain of node " + site.id().brief() + " can't end: " + why,
                        "start the missing nodes, or add a node or a disk",
                        false)))
        .toList();
  }
}
