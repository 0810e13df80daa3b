package dev.millrace.cluster.volume;

import dev.millrace.model.DiskInfo;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Role;
import dev.millrace.wire.volume.Inventory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tells a person what the ledger's figures call for.
final class Advice {
  private static final int WANTED_MASTERS = 3;

  private Advice() {}

  /// @param masters the voters, lost or not
  /// @param repairing whether any repair is under way
  static List<Problem> of(
      Ledger.Reading reading, Sites sites, List<Member> masters, boolean repairing) {
    Tally.Result figures = reading.figures();
    List<Problem> problems = new ArrayList<>();
    if (figures.lost() > 0) {
      problems.add(
          new Problem(
              "no complete copy is left of "
                  + versions(figures.lost())
                  + ": "
                  + String.join(", ", figures.losses())
                  + (figures.lost() > figures.losses().size() ? ", …" : ""),
              "start the lost nodes with their disks, and run 'millrace scrub'; if the copies are gone for good, delete these versions and put the files again",
              false));
    }
    long chunked = figures.belowTarget() - figures.inlineShort();
    // A node that is off or cut off is a problem already, and the missing copies follow from it.
    boolean explained =
        sites.partitions().any()
            || !sites.where(site -> site.member().liveness() == Liveness.LOST).isEmpty();
    if (chunked > 0 && !repairing && !reading.counting() && !explained) {
      problems.add(
          new Problem(
              "copies of " + versions(chunked) + " are missing, and no repair runs now",
              sites.where(Site::lost).isEmpty()
                  ? "if this stays so, free space, add a node on another machine, or lower the bucket's policy with 'millrace policy'"
                  : "start the lost nodes; otherwise their copies are made again after cluster.repair-after, if other machines have the space",
              false));
    }
    if (figures.inlineShort() > 0 && !hasEnoughMasters(sites, masters)) {
      problems.add(
          new Problem(
              "the catalog has too few copies, and it holds the bytes of "
                  + versions(figures.inlineShort())
                  + " of small files",
              moreMasters(sites, masters),
              false));
    }
    for (Site site : sites.where(site -> site.member().liveness() == Liveness.OPEN)) {
      ofNode(site).ifPresent(problems::add);
    }
    fewDomains(sites).ifPresent(problems::add);
    return problems;
  }

  /// Tells how far the change between copies and stripes is.
  ///
  /// @param volumes that wait for their conversion
  static Optional<Problem> ofConversion(Tally.Result figures, long volumes, boolean repairing) {
    if (figures.unconverted() == 0) {
      return Optional.empty();
    }
    String what = "not stored as the bucket's policy asks: " + versions(figures.unconverted());
    if (volumes == 0) {
      return Optional.of(
          new Problem(
              what + ", still to be moved out of volumes that other buckets share",
              "wait: they are written again in the background, and stay readable; if this stays so, start the missing nodes or free space",
              true));
    }
    return Optional.of(
        new Problem(
            what
                + ", in "
                + (volumes == 1 ? "1 volume" : volumes + " volumes")
                + " still to be converted",
            repairing
                ? "wait: they are converted in the background, and stay readable"
                : "if this stays so, start the missing nodes or free space; a policy that survives fewer losses also waits for unfinished uploads, for up to a day",
            true));
  }

  /// The target of `auto` sinks when nodes are removed, and the ledger then misses nothing.
  private static Optional<Problem> fewDomains(Sites sites) {
    int copies = sites.target(StoragePolicy.AUTO);
    if (copies == StoragePolicy.AUTO.members()) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            copies == 1
                ? "all storage is on one machine, so the policy auto keeps only 1 copy of each file"
                : "all storage is on two machines, so the policy auto keeps only 2 copies of each file",
            "for 3 copies, join storage nodes until there are three machines: see 'millrace token'",
            true));
  }

  /// Whether enough nodes have the role. One that is off or has no vote yet is reported by itself.
  private static boolean hasEnoughMasters(Sites sites, List<Member> masters) {
    Stream<Member> appointed =
        sites.where(site -> site.member().has(Role.MASTER)).stream().map(Site::member);
    return Stream.concat(masters.stream(), appointed).map(Member::domain).distinct().count()
        >= WANTED_MASTERS;
  }

  private static String moreMasters(Sites sites, List<Member> masters) {
    Set<String> domains =
        masters.stream().map(Member::domain).collect(Collectors.toCollection(HashSet::new));
    List<String> added = new ArrayList<>();
    for (Site site : sites.where(site -> site.ready() && site.serving())) {
      if (domains.size() < WANTED_MASTERS && domains.add(site.member().domain())) {
        added.add(site.id().brief());
      }
    }
    if (domains.size() < WANTED_MASTERS) {
      return "have nodes on three machines running, then make them masters with 'millrace masters add'";
    }
    return "millrace masters add " + String.join(" ", added);
  }

  private static Optional<Problem> ofNode(Site site) {
    String node = "node " + site.id().brief();
    if (site.inventory().isEmpty()) {
      return site.presence() == Site.Presence.DOUBTFUL
          ? Optional.empty()
          : Optional.of(
              new Problem(
                  node + " does not report its volumes",
                  "check its log, and that the masters can reach its data port",
                  false));
    }
    Inventory inventory = site.inventory().get();
    if (!inventory.disks().stream().allMatch(DiskInfo::writable)
        || !inventory.volumes().values().stream().allMatch(Inventory.Holding::writable)) {
      return Optional.of(
          new Problem(
              node + " has a disk that failed or vanished",
              "check the disk that its log names, then restart the node",
              false));
    }
    return site.serving() && site.roomBytes() == 0
        ? Optional.of(new Problem(node + " is full", "free space, add a disk or add a node", false))
        : Optional.empty();
  }

  private static String versions(long count) {
    return count == 1 ? "1 version" : count + " versions";
  }
}
