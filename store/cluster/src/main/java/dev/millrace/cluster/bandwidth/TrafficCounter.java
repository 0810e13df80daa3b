package dev.millrace.cluster.bandwidth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Counts a machine's network traffic so that each byte is counted once. Thread-safe.
///
/// Linux counts a packet at every interface that it passes, so adding them all up overstates the
/// traffic. For example, if the node's address is on `br0`, which bridges a container's `veth1` and
/// a bond of `eth0` and `eth1`, only `eth0` and `eth1` are counted. The first rule that applies
/// selects the interfaces:
///
/// 1. The network cards underneath the node's interface.
/// 2. The node's interface itself, as in a container.
/// 3. All network cards, if the node's interface is unknown.
/// 4. Whichever interface was busiest since the last reading.
public final class TrafficCounter {
  /// The column of `/proc/net/dev` with the bytes sent. Column 0 is the interface's name, and
  /// column 1 has the bytes received.
  private static final int SENT_FIELD = 9;

  private static final String LOWER = "lower_";

  /// An address can move to another interface, so the selection is repeated now and then.
  private static final int READINGS_PER_SELECTION = 30;

  private final Path root;
  private final Supplier<Optional<String>> ownInterface;

  /// Each interface's byte counters at the previous reading.
  @GuardedBy("this")
  private Map<String, MachineTraffic> previous = Map.of();

  @GuardedBy("this")
  private Set<String> selected = Set.of();

  @GuardedBy("this")
  private MachineTraffic total = new MachineTraffic(0, 0);

  @GuardedBy("this")
  private long readings;

  /// @param root the folder that contains `proc` and `sys`
  /// @param ownInterface returns the interface that has the node's address, or empty if unknown
  public TrafficCounter(Path root, Supplier<Optional<String>> ownInterface) {
    this.root = root;
    this.ownInterface = ownInterface;
  }

  /// Counts the traffic of the link on which other machines reach this one as `host`.
  public static TrafficCounter ofLink(String host) {
    return new TrafficCounter(Path.of("/"), () -> interfaceOf(host));
  }

  private static Optional<String> interfaceOf(String host) {
    try {
      var found = NetworkInterface.getByInetAddress(InetAddress.getByName(host));
      // Treat a point-to-point interface (a VPN tunnel) as unknown. It shares a network card with
      // other traffic, but doesn't reveal which card. An alias such as `eth0:1` becomes `eth0`.
      return found == null || found.isPointToPoint()
          ? Optional.empty()
          : Optional.of(found.getName().replaceFirst(":.*", ""));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns the traffic since the first call. It is always zero on systems other than Linux.
  public synchronized MachineTraffic read() {
    Map<String, MachineTraffic> current = interfaces();
    if (readings++ % READINGS_PER_SELECTION == 0 || !current.keySet().equals(previous.keySet())) {
      selected = select(current.keySet());
    }
    // Add up the selected interfaces. If none is selected, take the busiest one (rule 4).
    LongBinaryOperator combine = selected.isEmpty() ? Math::max : Long::sum;
    long received = 0;
    long sent = 0;
    for (var entry : current.entrySet()) {
      if (selected.isEmpty() || selected.contains(entry.getKey())) {
        MachineTraffic now = entry.getValue();
        MachineTraffic before = previous.getOrDefault(entry.getKey(), now);
        received =
            combine.applyAsLong(
                received, Math.max(0, now.receivedBytes() - before.receivedBytes()));
        sent = combine.applyAsLong(sent, Math.max(0, now.sentBytes() - before.sentBytes()));
      }
    }
    previous = current;
    total = new MachineTraffic(total.receivedBytes() + received, total.sentBytes() + sent);
    return total;
  }

  private Map<String, MachineTraffic> interfaces() {
    Map<String, MachineTraffic> all = new HashMap<>();
    for (List<String> row :
        ProcTable.read(
            root.resolve("proc/net/dev"), /* headerLines= */ 2, /* maxRows= */ Integer.MAX_VALUE)) {
      all.put(
          row.getFirst(),
          new MachineTraffic(ProcTable.number(row, 1), ProcTable.number(row, SENT_FIELD)));
    }
    all.remove("lo");
    return all;
  }

  /// Returns the interfaces that rules 1 to 3 select, or an empty set if rule 4 applies.
  private Set<String> select(Set<String> names) {
    Optional<String> nodeInterface = ownInterface.get().filter(names::contains);
    Set<String> cards = new HashSet<>();
    // Collect the cards under the node's interface (rule 1), or under all interfaces (rule 3).
    nodeInterface.map(Set::of).orElse(names).stream().flatMap(this::cards).forEach(cards::add);
    // Some virtual machines and switch chips stack one card on another. Count only the upper one.
    cards.removeAll(cards.stream().flatMap(this::underlyingInterfaces).toList());
    // Drop the cards that `/proc` doesn't list. In a process that has entered another network
    // namespace (`nsenter`), `/sys` still describes the previous one.
    cards.retainAll(names);
    return cards.isEmpty() ? nodeInterface.map(Set::of).orElse(Set.of()) : cards;
  }

  /// Returns the interface itself if it is a network card, and otherwise the cards underneath it.
  /// In sysfs, a card has a `device` entry, and an interface stacked on `eth0` has `lower_eth0`.
  private Stream<String> cards(String name) {
    return Files.exists(folder(name).resolve("device"))
        ? Stream.of(name)
        : underlyingInterfaces(name).flatMap(this::cards);
  }

  private Stream<String> underlyingInterfaces(String name) {
    return Stream.ofNullable(folder(name).toFile().list())
        .flatMap(Stream::of)
        .filter(file -> file.startsWith(LOWER))
        .map(file -> file.substring(LOWER.length()));
  }

  private Path folder(String name) {
    return root.resolve("sys/class/net").resolve(name);
  }
}
