package dev.millrace.cluster.volume;

import dev.millrace.model.Shortfall;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.wire.volume.Inventory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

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
