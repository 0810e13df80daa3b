package dev.millrace.system.cluster;

import dev.millrace.system.process.LoopDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Network namespaces on one bridge, one for each machine. The test reaches all of them, also those
/// that are cut off from each other. Needs root.
public final class Network implements AutoCloseable {
  private static final int SUBNETS = 250;

  private final String bridge;
  private final String prefix;
  private final Set<Integer> machines = new TreeSet<>();
  private final Set<Integer> limited = new TreeSet<>();

  /// For a test run that is interrupted.
  private final Thread cleanUp = new Thread(this::delete);

  Network() throws IOException {
    int subnet = (int) (ProcessHandle.current().pid() % SUBNETS);
    while (NetworkInterface.getByName("mrtest" + subnet) != null) {
      subnet = (subnet + 1) % SUBNETS;
    }
    bridge = "mrtest" + subnet;
    prefix = "10.177." + subnet + ".";
    ip("link add " + bridge + " type bridge");
    // The runner of ./check finds the network by this alias when the JVM has not deleted it.
    LoopDisk.run("ip", "link", "set", bridge, "alias", System.getProperty("java.io.tmpdir"));
    // Otherwise the bridge changes its address with each new port.
    ip("link set " + bridge + " address 02:00:00:00:00:fe up");
    ip("address add " + prefix + "254/24 dev " + bridge);
    Runtime.getRuntime().addShutdownHook(cleanUp);
  }

  /// Makes the namespace of a machine.
  void add(int machine) throws IOException {
    String name = name(machine);
    ip("netns add " + name);
    machines.add(machine);
    ip("link add " + name + " type veth peer name eth0 netns " + name);
    ip("link set " + name + " master " + bridge + " up");
    ip("-n " + name + " address add " + host(machine) + "/24 dev eth0");
    ip("-n " + name + " link set eth0 up");
    ip("-n " + name + " link set lo up");
  }

  String host(int machine) {
    return prefix + machine;
  }

  /// The words before a command that runs on a machine.
  List<String> enter(int machine) {
    return List.of("nsenter", "--net=/run/netns/" + name(machine));
  }

  /// Silently drops what other machines send to this one, if it matches.
  ///
  /// @param match in the words of `nft`; empty for everything
  void dropIncoming(int machine, String match) throws IOException {
    nft(
        machine,
        "add table ip fault; add chain ip fault in { type filter hook input priority 0; };"
            + " add rule ip fault in iifname eth0 ip saddr != "
            + prefix
            + "254 "
            + match
            + " drop");
  }

  /// Silently drops the matching packets between a machine and the others, both ways.
  void drop(int machine, String match) throws IOException {
    for (int other : machines) {
      dropIncoming(other, other == machine ? match : "ip saddr " + host(machine) + " " + match);
    }
  }

  /// Silently drops what one machine sends to another.
  public void dropOneWay(int from, int to) throws IOException {
    dropIncoming(to, "ip saddr " + host(from));
  }

  /// Limits a machine's line to a rate, in both directions.
  public void limit(int machine, double mbit) throws IOException {
    limited.add(machine);
    String filter = " root tbf rate " + mbit + "mbit burst 128k latency 20ms";
    tc("qdisc replace dev " + name(machine) + filter);
    tc("-n " + name(machine) + " qdisc replace dev eth0" + filter);
  }

  /// Undoes [#limit].
  public void unlimit(int machine) throws IOException {
    if (!limited.remove(machine)) {
      return;
    }
    tc("qdisc delete dev " + name(machine) + " root");
    tc("-n " + name(machine) + " qdisc delete dev eth0 root");
  }

  private static void tc(String words) throws IOException {
    LoopDisk.run(("tc " + words).split(" ", -1));
  }

  public void heal() throws IOException {
    for (int machine : machines) {
      nft(machine, "add table ip fault; delete table ip fault");
    }
  }

  private void nft(int machine, String script) throws IOException {
    LoopDisk.run("ip", "netns", "exec", name(machine), "nft", script);
  }

  private String name(int machine) {
    return bridge + "-" + machine;
  }

  private static void ip(String words) throws IOException {
    LoopDisk.run(("ip " + words).split(" ", -1));
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(cleanUp);
    delete();
  }

  private void delete() {
    try {
      for (int machine : machines) {
        ip("link delete " + name(machine));
        ip("netns delete " + name(machine));
      }
      ip("link delete " + bridge);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
