package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.remote.Gateway;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.home.GatewayList;
import dev.millrace.home.RunningNode;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.MasterStatus;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Machines on one network, and their owner at another one that runs no node.
public final class Machines implements AutoCloseable {
  private static final int MASTERS = 3;

  private final Path work;
  private final Network network = new Network();
  private final List<Machine> all = new ArrayList<>();
  private @Nullable Cluster cluster;

  public Machines(String story, int count, Path work) throws IOException {
    this.work = work;
    for (int number = 1; number <= count; number++) {
      all.add(new Machine(story, number, network, work));
    }
  }

  public List<Machine> all() {
    return all;
  }

  public Network network() {
    return network;
  }

  /// Makes the first machine's home a cluster, and joins the others. Only the first three get the
  /// role `master`.
  public Cluster found(String roles) throws Exception {
    Machine first = all.getFirst();
    first.start("--cluster");
    first.node().awaitOutput("listens on");
    Path desk = Files.createDirectories(work.resolve("desk"));
    Files.copy(RunningNode.tokenFile(first.home()), RunningNode.tokenFile(desk));
    GatewayList.write(desk, all.stream().map(Machine::api).toList());
    Cluster founded =
        new Cluster(Cli.of(desk, work), () -> all.stream().map(this::gateway).toList());
    cluster = founded;
    var _ = founded.leader();
    join(founded, all.subList(1, MASTERS), roles);
    if (all.size() > MASTERS) {
      join(founded, all.subList(MASTERS, all.size()), roles.replace("master,", ""));
    }
    for (Machine other : others(first)) {
      other.node().awaitOutput("joined cluster");
      assertThat(other.node().output())
          .containsPattern("joined cluster \\S+ as node " + other.id().brief() + ".*: .*storage");
    }
    startAll();
    return founded;
  }

  private static void join(Cluster cluster, List<Machine> machines, String roles) throws Exception {
    String token =
        cluster.cli().run("token", "--roles", roles, "--uses", "" + machines.size()).out().strip();
    for (Machine machine : machines) {
      machine.start("--join", token);
    }
  }

  private Gateway gateway(Machine machine) {
    return new Gateway(
        machine.api(),
        Optional.empty(),
        BearerToken.read(RunningNode.tokenFile(work.resolve("desk"))),
        false);
  }

  /// A client that uses only this machine's gateway.
  Millrace clientAt(Machine machine) {
    return new RemoteMillrace(machine.api(), gateway(machine).token());
  }

  /// Starts the nodes that do not run, and waits until the leader hears them and they serve.
  void startAll() throws Exception {
    for (Machine machine : all) {
      machine.start();
    }
    for (Machine machine : all) {
      machine.node().awaitOutput("listens on");
    }
    Set<Long> pids = all.stream().map(machine -> machine.node().pid()).collect(Collectors.toSet());
    Objects.requireNonNull(cluster)
        .await(
            "all open",
            status ->
                status.masters().stream().allMatch(MasterStatus::answers)
                    && status.nodes().stream()
                        .filter(node -> node.member().liveness() == Liveness.OPEN)
                        .map(node -> node.pid())
                        .toList()
                        .containsAll(pids));
  }

  /// Cuts the power of all at once. What was not synced is lost, and no node runs afterwards.
  void cutPower() throws IOException {
    cutPower(all);
  }

  /// The same for some machines.
  public static void cutPower(List<Machine> machines) throws IOException {
    for (Machine machine : machines) {
      machine.disk().cutPower();
    }
    machines.forEach(Machine::kill);
    for (Machine machine : machines) {
      machine.disk().unmount();
      machine.disk().mount();
    }
  }

  public Machine leader() throws Exception {
    String host = Objects.requireNonNull(cluster).leader().member().addresses().host();
    return all.stream()
        .filter(machine -> host.equals(machine.api().getHost()))
        .findFirst()
        .orElseThrow();
  }

  Machine follower() throws Exception {
    return others(leader()).getLast();
  }

  public List<Machine> others(Machine one) {
    return all.stream().filter(machine -> !machine.equals(one)).toList();
  }

  @Override
  public void close() throws IOException {
    all.forEach(Machine::kill);
    try (network;
        Cluster _ = cluster) {
      for (Machine machine : all) {
        machine.close();
      }
    }
  }
}
