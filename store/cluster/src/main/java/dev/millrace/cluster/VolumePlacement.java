package dev.millrace.cluster;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/// Chooses the nodes of a new volume.
///
/// Goals, in order: as many nodes as the policy needs, all different; as many failure domains as
/// there are, so that two members share one only when there are fewer domains than members; nodes
/// with more room more often, in proportion, so that they fill up together whatever their sizes.
/// Nodes that are to be avoided come last, whatever else speaks for them.
///
/// Each node draws a number, `u^(1/room)` with `u` uniform in (0, 1): the order of these numbers is
/// a sample without replacement by weight (Efraimidis, Spirakis: *Weighted random sampling with a
/// reservoir*, 2006). The best of each domain come first, then the others.
///
/// Example: of a1 and a2 in domain a, b1 in b, `replicated(2)` takes b1 and one of a's; with
/// `replicated(3)` all three.
public final class VolumePlacement {
  /// A node with less room isn't given another volume: it is better kept for those it has.
  public static final long MIN_ROOM_BYTES = 64 * ByteUnits.MIB;

  private record Draw<N>(N node, double logarithm) {}

  private VolumePlacement() {}

  /// The nodes for a volume of this policy, best choice first.
  ///
  /// @throws MillraceException DISK_FULL when too few nodes have room
  static List<NodeId> place(
      List<Candidate> candidates, StoragePolicy policy, Set<NodeId> avoid, RandomGenerator random) {
    int wanted = policy.members();
    List<Candidate> draws = byRoom(candidates, Candidate::roomBytes, random);
    if (draws.size() < wanted) {
      throw new MillraceException(
          ErrorCode.DISK_FULL,
          "volume for %s: too little space: it needs %s free in addition to the reserved space (storage.head-room) on %s, and "
                  .formatted(
                      policy,
                      ByteUnits.format(MIN_ROOM_BYTES),
                      wanted == 1 ? "one node" : wanted + " nodes")
              + switch (draws.size()) {
                case 0 -> "no node has it";
                case 1 -> "only one has it";
                default -> "only " + draws.size() + " have it";
              }
              + ": free space, add a disk or add a node");
    }
    return inOrder(draws, avoid).stream().map(Candidate::node).limit(wanted).toList();
  }

  /// The nodes with enough room, in the order of their draws.
  public static <N> List<N> byRoom(
      List<N> nodes, ToLongFunction<N> roomBytes, RandomGenerator random) {
    List<Draw<N>> draws = new ArrayList<>();
    for (N node : nodes) {
      // Drawn for all, so that one node's lack of room changes nothing for the others.
      double uniform = 1 - random.nextDouble();
      long room = roomBytes.applyAsLong(node);
      if (room >= MIN_ROOM_BYTES) {
        draws.add(new Draw<>(node, Math.log(uniform) / room));
      }
    }
    draws.sort(Comparator.comparingDouble(draw -> -draw.logarithm()));
    return draws.stream().map(Draw::node).toList();
  }

  /// The best of each domain, then the others, then those to be avoided.
  private static List<Candidate> inOrder(List<Candidate> draws, Set<NodeId> avoid) {
    List<Candidate> first = new ArrayList<>();
    List<Candidate> others = new ArrayList<>();
    List<Candidate> last = new ArrayList<>();
    Set<String> domains = new HashSet<>();
    for (Candidate candidate : draws) {
      if (avoid.contains(candidate.node())) {
        last.add(candidate);
      } else {
        (domains.add(candidate.failureDomain()) ? first : others).add(candidate);
      }
    }
    first.addAll(others);
    first.addAll(last);
    return first;
  }
}
