package dev.millrace.cluster.volume;

import dev.millrace.model.Extent;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shortfall;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stripe;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.wire.volume.Inventory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// All that the leading master knows of one volume.
///
/// @param count absent before its first census in this term
record VolumeFacts(Volume row, Optional<Count> count, Demand demand) {
  VolumeId id() {
    return row.id();
  }

  /// What a node has. Absent when it was not counted, or may have lost chunks since.
  Optional<Count.Copy> copy(Site site) {
    return count
        .map(known -> known.copies().get(site.id()))
        .filter(
            copy -> site.inventory().filter(now -> now.revision() == copy.revision()).isPresent());
  }

  /// The same, and absent too when the copy's scrub is overdue, or damage was found after the
  /// census.
  Optional<Count.Copy> verified(Site site) {
    return copy(site)
        .filter(_ -> site.holding(row).filter(Inventory.Holding::overdue).isEmpty())
        .filter(copy -> damaged(site.holding(row)) <= damaged(copy.holding()));
  }

  private static long damaged(Optional<Inventory.Holding> holding) {
    return holding.isPresent() ? holding.get().damaged() : 0;
  }

  boolean completeAt(Site site) {
    return copy(site).filter(Count.Copy::complete).isPresent();
  }

  /// How many named chunks a node is known to lack.
  int lacking(Site site) {
    return copy(site).map(Count.Copy::lacking).orElse(0);
  }

  /// Whether a node is known to lack all named chunks, for example because it has a new disk.
  boolean emptyAt(Site site) {
    return count.filter(known -> known.named() > 0 && lacking(site) == known.named()).isPresent();
  }

  /// Returns how many named chunks have no good copy, or too few shards; 0 before a census.
  int unreadableCount() {
    return count.map(Count::unreadableCount).orElse(0);
  }

  /// Whether some chunk may have too few copies or shards to be read. A copy that was not counted
  /// is taken for good.
  boolean endangered(Sites sites) {
    return holders(sites, Count.Copy::complete).size() < row.policy().needed();
  }

  /// Whether a chunk is known to have too few copies or shards on the members that are not lost.
  boolean hasLost(Extent chunk, Sites sites) {
    return !isReadable(chunk, holders(sites, copy -> copy.has(chunk.chunk().local())));
  }

  private List<Site> holders(Sites sites, Predicate<Count.Copy> good) {
    return sites.members(row).stream()
        .filter(site -> !site.lost() && copy(site).map(good::test).orElse(true))
        .toList();
  }

  /// Whether these members are enough to read a chunk. A small chunk leaves some data shards empty,
  /// and a reader does without those.
  boolean isReadable(Extent chunk, List<Site> holders) {
    if (holders.size() >= row.policy().needed()
        || !(row.policy() instanceof StoragePolicy.Erasure policy)) {
      return holders.size() >= row.policy().needed();
    }
    Stripe stripe = new Stripe(policy, chunk.lengthBytes());
    List<NodeId> holding = Sites.ids(holders);
    return IntStream.range(0, row.members().size())
            .filter(index ->
                stripe.shardBytes(index) == 0 || holding.contains(row.members().get(index)))
            .count()
        >= policy.needed();
  }

  /// Whether it is known that nothing names a chunk of it.
  boolean unused() {
    return count.filter(known -> known.named() == 0).isPresent();
  }

  /// The policy that it should have, as long as no [#conversion] is made.
  StoragePolicy demanded(Sites sites) {
    return conversion(sites).isPresent() ? row.policy() : wanted(sites);
  }

  /// The policy that it should have, when it must be cut into stripes for that, or joined.
  Optional<StoragePolicy> conversion(Sites sites) {
    StoragePolicy wanted = wanted(sites);
    return StoragePolicy.needsConversion(row.policy(), wanted)
        ? Optional.of(wanted)
        : Optional.empty();
  }

  /// The policies whose versions must leave it, because it keeps its form for other versions.
  Set<StoragePolicy> displaced(Sites sites) {
    return conversion(sites).isPresent()
        ? Set.of()
        : demand.asked().stream()
            .filter(policy -> StoragePolicy.needsConversion(row.policy(), policy))
            .collect(Collectors.toSet());
  }

  /// Among the policies of its versions, that with the most copies. When all are erasure codes,
  /// that with the most parity.
  private StoragePolicy wanted(Sites sites) {
    return demand.policies().stream()
        .max(
            Comparator.comparing(
                    (StoragePolicy policy) -> !(policy instanceof StoragePolicy.Erasure))
                .thenComparingInt(policy -> sites.target(policy) - policy.needed())
                .thenComparing(row.policy()::equals)
                .thenComparing(StoragePolicy::toString))
        .orElse(row.policy());
  }

  /// The policy to apply now. It is lowered only when no version can come that was promised more.
  StoragePolicy policy(Sites sites) {
    StoragePolicy demanded = demanded(sites);
    boolean lower = sites.target(demanded) < sites.target(row.policy());
    return !lower || demand.settledEpoch().equals(OptionalLong.of(row.epoch()))
        ? demanded
        : row.policy();
  }

  /// What it lacks of the copies of a policy. As for a write, a member that is away does not count.
  Optional<Shortfall> shortfall(StoragePolicy wanted, Sites sites) {
    boolean shards = wanted instanceof StoragePolicy.Erasure;
    if (StoragePolicy.needsConversion(row.policy(), wanted)) {
      return Optional.of(
          new Shortfall(0, sites.target(wanted), "it is stored as " + row.policy(), shards));
    }
    List<Site> good = new ArrayList<>();
    String reason = "the source has only these copies, and repair will add the rest";
    for (Site member : sites.members(row)) {
      if (member.lost() || member.presence() == Site.Presence.AWAY) {
        reason = member.obstacle();
      } else if (lacking(member) <= unreadableCount()) {
        good.add(member);
      }
    }
    int copies = sites.copies(wanted, good);
    return copies < sites.target(wanted)
        ? Optional.of(new Shortfall(copies, sites.target(wanted), reason, shards))
        : Optional.empty();
  }
}
