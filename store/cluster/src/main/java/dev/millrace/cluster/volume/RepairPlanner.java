package dev.millrace.cluster.volume;

import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.wire.volume.Inventory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Plans repairs, drains and rebalancing from a snapshot of the cluster. It keeps no state between
/// plans, so a new leader has nothing to resume. Not thread-safe. See decision 29.
///
/// A volume's members are chosen in this order, one per failure domain:
///
/// 1. current members that can stay, including lost ones that may still return;
/// 2. strays, which are not members but already hold most of its chunks;
/// 3. other nodes, drawn at random according to their free space.
///
/// A member that should leave stays until it has a replacement. For example, a volume is on nodes
/// A, B and C, and C is gone. If a fourth node D has space, the volume is copied to it, and the
/// members become A, B and D. Otherwise C remains a member, and nothing is copied when it returns.
///
/// [StripePlanner] plans the moves of striped volumes, and this class schedules both kinds.
final class RepairPlanner {
  /// The maximum number of concurrent moves that a node sends, and the maximum that it receives.
  static final int MOVES_PER_NODE = 2;

  /// Volumes are rebalanced if the fractions of disk space used on two nodes differ by more than
  /// this.
  private static final double IMBALANCE = 0.2;

  /// The result of planning.
  ///
  /// @param start the moves to start now, most urgent first
  /// @param waiting the moves that must wait because their nodes are busy
  record Plan(List<Move> start, List<Move> waiting) {}

  private final StorageHosts hosts;
  private final StripePlanner stripes;
  private final Map<NodeId, Long> promisedBytes = new HashMap<>();
  private final Map<NodeId, Integer> sending = new HashMap<>();
  private final Map<NodeId, Integer> receiving = new HashMap<>();

  /// @param active the moves in progress
  RepairPlanner(StorageHosts hosts, Collection<Move> active) {
    this.hosts = hosts;
    this.stripes = new StripePlanner(hosts, this::roomBytes);
    active.forEach(this::reserve);
  }

  /// @param volumes the volumes to plan for, none of which has work in progress
  Plan plan(List<VolumeFacts> volumes) {
    List<Move> start = new ArrayList<>();
    List<Move> waiting = new ArrayList<>();
    List<Move> needed =
        volumes.stream()
            .flatMap(facts -> move(facts).stream())
            .sorted(Comparator.comparingInt(Move::safety))
            .toList();
    for (Move urgent : needed) {
      // Plan it again, because the earlier moves have reserved space and nodes.
      Optional<Move> move = move(urgent.facts()).filter(this::canStart);
      move.ifPresent(this::reserve);
      move.ifPresentOrElse(start::add, () -> waiting.add(urgent));
    }
    if (needed.isEmpty() && sending.isEmpty()) {
      balance(volumes).ifPresent(start::add);
    }
    return new Plan(start, waiting);
  }

  private boolean canStart(Move move) {
    return sending.getOrDefault(move.sources().getFirst().id(), 0) < MOVES_PER_NODE
        && move.receivers().stream().noneMatch(this::isBusy);
  }

  private boolean isBusy(StorageHost receiver) {
    return receiving.getOrDefault(receiver.id(), 0) >= MOVES_PER_NODE;
  }

  private void reserve(Move move) {
    sending.merge(move.sources().getFirst().id(), 1, Integer::sum);
    for (StorageHost receiver : move.receivers()) {
      receiving.merge(receiver.id(), 1, Integer::sum);
      if (move.stripes().isPresent()) {
        promisedBytes.merge(
            receiver.id(), stripes.partBytes(move.stripes().get().next()), Long::sum);
      } else {
        promise(receiver, move.volume());
      }
    }
  }

  private void promise(StorageHost host, VolumeId volume) {
    promisedBytes.merge(host.id(), missingBytes(host, volume), Long::sum);
  }

  private long missingBytes(StorageHost host, VolumeId volume) {
    return Math.max(
        0, hosts.bytes(volume) - host.holding(volume).map(Inventory.Holding::bytes).orElse(0L));
  }

  private boolean hasRoom(StorageHost host, VolumeId volume) {
    return roomBytes(host) > missingBytes(host, volume);
  }

  private long roomBytes(StorageHost host) {
    return host.roomBytes() - promisedBytes.getOrDefault(host.id(), 0L);
  }

  /// Whether a volume can have all its copies without the given node, now or after a move. Reserves
  /// the space for that move.
  boolean fitsWithout(VolumeFacts facts, NodeId node) {
    if (facts.row().striped()) {
      Optional<StorageHost> successor = stripes.successor(facts.row(), node);
      successor.ifPresent(
          host -> promisedBytes.merge(host.id(), stripes.partBytes(facts.row()), Long::sum));
      return successor.isPresent();
    }
    StoragePolicy policy = facts.demanded(hosts);
    List<StorageHost> others = ideal(facts, policy, host -> !host.id().equals(node));
    others.forEach(host -> promise(host, facts.id()));
    return others.size() >= Math.min(hosts.target(policy), hosts.members(facts.row()).size());
  }

  /// Returns the move that a volume needs, or empty if it needs none or too little is known to
  /// decide.
  private Optional<Move> move(VolumeFacts facts) {
    if (facts.row().striped()) {
      return servesPartition(facts, hosts.members(facts.row()))
          ? Optional.empty()
          : stripes.move(facts);
    }
    return copy(facts).or(() -> stripes.move(facts));
  }

  private Optional<Move> copy(VolumeFacts facts) {
    List<StorageHost> members = hosts.members(facts.row());
    List<StorageHost> sources = sources(facts);
    if (sources.isEmpty()
        || servesPartition(facts, members)
        || !members.stream()
            .allMatch(host -> host.lost() || (host.ready() && facts.copy(host).isPresent()))) {
      return Optional.empty();
    }
    StoragePolicy policy = facts.policy(hosts);
    List<StorageHost> next = new ArrayList<>(ideal(facts, policy, _ -> true));
    boolean sound =
        next.size() == hosts.target(policy)
            && next.stream().allMatch(host -> isReliable(facts, host));
    for (StorageHost member : bestFirst(facts, members)) {
      boolean needed =
          next.size() < hosts.target(policy)
              || mayHaveLastCopy(facts, member)
              || (!sound && member.ready());
      if (needed && !next.contains(member)) {
        next.add(member);
      }
    }
    List<StorageHost> dropped =
        sources.stream()
            .filter(host ->
                sound
                    && !next.contains(host)
                    && !host.failing(facts.id())
                    && !mayHaveLastCopy(facts, host))
            .toList();
    Move move = move(facts, policy, next, dropped);
    boolean changes =
        !move.receivers().isEmpty()
            || !dropped.isEmpty()
            || next.size() != facts.row().members().size()
            || !policy.equals(facts.row().policy());
    return changes && next.stream().anyMatch(StorageHost::ready)
        ? Optional.of(move)
        : Optional.empty();
  }

  /// Whether a volume deliberately lacks a member because its writers can't reach all nodes. If the
  /// member were added, they would immediately need another volume.
  private boolean servesPartition(VolumeFacts facts, List<StorageHost> members) {
    return hosts.partitions().any()
        && facts.row().state() == Volume.State.OPEN
        && members.size() < hosts.target(facts.policy(hosts))
        && members.stream().allMatch(StorageHost::takesWrites);
  }

  private Move move(
      VolumeFacts facts,
      StoragePolicy policy,
      List<StorageHost> members,
      List<StorageHost> dropped) {
    List<StorageHost> receivers =
        members.stream()
            .filter(host ->
                !facts.row().members().contains(host.id())
                    || (facts.lacking(host) > facts.unreadableCount() && canStay(facts, host)))
            .toList();
    long bytes = receivers.stream().mapToLong(host -> missingBytes(host, facts.id())).sum();
    return new Move(
        facts,
        policy,
        List.copyOf(members),
        receivers,
        sources(facts),
        dropped,
        bytes,
        Optional.empty());
  }

  private List<StorageHost> sources(VolumeFacts facts) {
    return hosts.holders(facts.row()).stream()
        .filter(host -> host.ready() && facts.copy(host).isPresent())
        .sorted(
            Comparator.comparingInt(facts::lacking)
                .thenComparing(host -> hosts.partitions().affects(host.id()))
                .thenComparingInt(host -> sending.getOrDefault(host.id(), 0)))
        .toList();
  }

  /// Returns the members that a volume should have, as far as suitable nodes exist.
  private List<StorageHost> ideal(
      VolumeFacts facts, StoragePolicy policy, Predicate<StorageHost> allowed) {
    List<StorageHost> staying =
        bestFirst(facts, hosts.members(facts.row())).stream()
            .filter(allowed)
            .filter(host -> canStay(facts, host))
            .toList();
    if (StorageHosts.domains(staying) >= hosts.target(policy)) {
      return hosts.spread(policy, staying);
    }
    // Seed with the volume's id, so that successive plans make the same choice.
    Stream<StorageHost> others =
        hosts.byRoom(new SplittableRandom(facts.id().value())).stream()
            .filter(allowed)
            .filter(host -> !host.failing(facts.id()) && hasRoom(host, facts.id()))
            .sorted(
                Comparator.comparing((StorageHost host) -> host.holding(facts.id()).isEmpty())
                    .thenComparing(this::isBusy));
    return hosts.spread(policy, Stream.concat(staying.stream(), others).toList());
  }

  private static List<StorageHost> bestFirst(VolumeFacts facts, List<StorageHost> members) {
    return members.stream()
        .sorted(Comparator.comparing(StorageHost::presence).thenComparingInt(facts::lacking))
        .toList();
  }

  private boolean canStay(VolumeFacts facts, StorageHost member) {
    return member.serving()
        && member.presence() != StorageHost.Presence.GONE
        && !member.failing(facts.id())
        && (facts.lacking(member) <= facts.unreadableCount() || hasRoom(member, facts.id()));
  }

  /// Whether this node's copy is trustworthy enough for another copy to be deleted. A new member
  /// counts, because it is verified when it is filled.
  private static boolean isReliable(VolumeFacts facts, StorageHost host) {
    return host.ready()
        && (!facts.row().members().contains(host.id()) || facts.verified(host).isPresent());
  }

  /// Whether a node may hold the only remaining copy of a chunk, even a damaged copy.
  private static boolean mayHaveLastCopy(VolumeFacts facts, StorageHost host) {
    return facts.unreadableCount() > 0
        && (host.lost() || host.holding(facts.id()).filter(held -> held.damaged() > 0).isPresent());
  }

  /// Plans a move of one sealed volume from the fullest node to a much emptier node.
  private Optional<Move> balance(List<VolumeFacts> volumes) {
    List<StorageHost> byFill =
        hosts.where(host -> host.ready() && host.serving()).stream()
            .sorted(Comparator.comparingDouble(host -> host.fill(0)))
            .toList();
    return byFill.stream()
        .filter(to -> byFill.getLast().fill(0) - to.fill(0) > IMBALANCE)
        .flatMap(
            to -> volumes.stream().flatMap(facts -> balance(facts, byFill.getLast(), to).stream()))
        .findFirst();
  }

  private Optional<Move> balance(VolumeFacts facts, StorageHost from, StorageHost to) {
    Volume row = facts.row();
    if (row.striped()) {
      return stripes.balance(facts, from, to);
    }
    List<StorageHost> members = hosts.members(row);
    List<StorageHost> next = members.stream().map(host -> host.equals(from) ? to : host).toList();
    long bytes = hosts.bytes(row.id());
    boolean useful =
        row.state() == Volume.State.SEALED
            && members.contains(from)
            && !members.contains(to)
            && members.stream().allMatch(host -> isReliable(facts, host) && facts.completeAt(host))
            && StorageHosts.domains(next) >= StorageHosts.domains(members)
            && !to.failing(row.id())
            && hasRoom(to, row.id())
            && to.fill(bytes) < from.fill(-bytes);
    return useful ? Optional.of(move(facts, row.policy(), next, List.of(from))) : Optional.empty();
  }
}
