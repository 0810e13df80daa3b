package dev.millrace.cluster.volume;

import dev.millrace.cluster.Partitions;
import dev.millrace.cluster.VolumePlacement;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shard;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.cluster.Standing;
import dev.millrace.wire.volume.Inventory;
import dev.millrace.wire.volume.VolumePart;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All storage nodes at one moment, and what the policies mean among them. Immutable.
final class Sites {
  private final Map<NodeId, Site> sites = new LinkedHashMap<>();
  private final int domains;
  private final Partitions partitions;
  private final @Nullable Sites ofLeader;

  /// The parts that are shards, by the volume that they belong to. Made at its first use.
  private volatile @Nullable Map<VolumeId, List<VolumePart>> shards;

  Sites(List<Site> all) {
    this(all, Partitions.NONE, null);
  }

  private Sites(List<Site> all, Partitions partitions, @Nullable Sites ofLeader) {
    this.partitions = partitions;
    this.ofLeader = ofLeader;
    all.forEach(site -> sites.put(site.id(), site));
    this.domains =
        domains(all.stream().filter(site -> site.member().standing() != Standing.DRAINED).toList());
  }

  Sites with(Partitions cuts) {
    return cuts.any() ? new Sites(where(_ -> true), cuts, null) : this;
  }

  Partitions partitions() {
    return partitions;
  }

  /// The nodes for one writer: those that it can't reach are away.
  Sites seenBy(NodeId writer) {
    Set<NodeId> unreachable = partitions.of(writer);
    if (unreachable.isEmpty()) {
      return this;
    }
    return new Sites(
        sites.values().stream()
            .map(site ->
                unreachable.contains(site.id()) && !site.lost()
                    ? new Site(site.member(), Site.Presence.AWAY, site.inventory())
                    : site)
            .toList(),
        partitions,
        this);
  }

  /// Undoes [#seenBy].
  Sites asLeaderSees() {
    return ofLeader == null ? this : ofLeader;
  }

  /// The failure domains that are known. A lost one counts until it is removed or drained, so that
  /// a loss never looks healthy.
  int domains() {
    return domains;
  }

  static int domains(List<Site> sites) {
    return (int) sites.stream().map(site -> site.member().domain()).distinct().count();
  }

  Optional<Site> site(NodeId node) {
    return Optional.ofNullable(sites.get(node));
  }

  List<Site> where(Predicate<Site> test) {
    return sites.values().stream().filter(test).toList();
  }

  /// Whether a node reports a disk that is absent.
  boolean lackDisks() {
    return sites.values().stream().anyMatch(site -> !site.absentDisks().isEmpty());
  }

  /// The members of a volume, without those that were removed from the cluster.
  List<Site> members(Volume volume) {
    return volume.members().stream().flatMap(node -> site(node).stream()).toList();
  }

  /// The nodes that have a copy of a volume and are not its members.
  List<Site> strays(Volume volume) {
    return where(site -> site.holding(volume).isPresent() && !volume.members().contains(site.id()));
  }

  /// The members and the strays that answer, the members first.
  List<Site> holders(Volume volume) {
    return Stream.concat(members(volume).stream(), strays(volume).stream())
        .filter(site -> site.inventory().isPresent())
        .toList();
  }

  /// The highest value that any copy of a volume has.
  long highest(VolumeId volume, ToLongFunction<Inventory.Holding> value) {
    return sites.values().stream()
        .flatMap(site -> site.holding(volume).stream())
        .mapToLong(value)
        .max()
        .orElse(0);
  }

  /// All that the nodes hold of a volume, whether they are its members or not: copies, then shards.
  List<VolumePart> parts(VolumeId volume) {
    Stream<VolumePart> copies =
        where(site -> site.holding(volume).isPresent()).stream()
            .map(site -> new VolumePart(site.id(), volume));
    return Stream.concat(copies, shards(volume).stream()).toList();
  }

  /// The shards that the nodes hold of a volume, of any policy.
  List<VolumePart> shards(VolumeId volume) {
    Map<VolumeId, List<VolumePart>> known = shards;
    if (known == null) {
      known =
          sites.values().stream()
              .flatMap(Sites::shards)
              .collect(Collectors.groupingBy(part -> Shard.owner(part.stored())));
      shards = known;
    }
    return known.getOrDefault(volume, List.of());
  }

  private static Stream<VolumePart> shards(Site site) {
    return site.inventory().stream()
        .flatMap(known -> known.volumes().keySet().stream())
        .filter(stored -> Shard.in(stored).isPresent())
        .sorted()
        .map(stored -> new VolumePart(site.id(), stored));
  }

  Optional<Inventory.Holding> holding(VolumePart part) {
    return site(part.node()).flatMap(site -> site.holding(part.stored()));
  }

  /// The highest epoch that any node has seen of a volume.
  long epoch(VolumeId volume) {
    return parts(volume).stream()
        .flatMap(part -> holding(part).stream())
        .mapToLong(held -> held.epoch().number())
        .max()
        .orElse(0);
  }

  long bytes(VolumeId volume) {
    return highest(volume, Inventory.Holding::bytes);
  }

  int target(StoragePolicy policy) {
    return policy.target(domains);
  }

  /// Chooses the members for a policy: the first node of each domain, up to the target. Nodes share
  /// a domain only when the policy asks for more copies than there are domains, and never in a
  /// stripe.
  ///
  /// @param preferred the best first
  List<Site> spread(StoragePolicy policy, List<Site> preferred) {
    Set<String> taken = new HashSet<>();
    Map<NodeId, Site> chosen = new LinkedHashMap<>();
    for (Site site : preferred) {
      if (taken.add(site.member().domain())) {
        chosen.put(site.id(), site);
      }
    }
    if (target(policy) > domains && !(policy instanceof StoragePolicy.Erasure)) {
      preferred.forEach(site -> chosen.putIfAbsent(site.id(), site));
    }
    return chosen.values().stream().limit(target(policy)).toList();
  }

  /// How many of the copies that a policy asks for these nodes can provide.
  int copies(StoragePolicy policy, List<Site> nodes) {
    return spread(policy, nodes).size();
  }

  /// The nodes that take writes in a random order, in which those with more space tend to come
  /// first.
  List<Site> byRoom(RandomGenerator random) {
    return VolumePlacement.byRoom(where(Site::takesWrites), Site::roomBytes, random);
  }

  /// Why a policy can't have all its copies now.
  String obstacles() {
    List<String> reasons =
        where(site -> !site.takesWrites() && site.member().standing() != Standing.DRAINED).stream()
            .map(Site::obstacle)
            .toList();
    return reasons.isEmpty() ? "the cluster has too few storage nodes" : String.join(", ", reasons);
  }

  static List<NodeId> ids(List<Site> sites) {
    return sites.stream().map(Site::id).toList();
  }
}
