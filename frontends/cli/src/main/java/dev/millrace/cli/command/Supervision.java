package dev.millrace.cli.command;

import dev.millrace.local.StopSignal;
import dev.millrace.model.cluster.Member;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Starts nodes as separate processes, and keeps them running. A *home* is a node's data directory,
/// and a *monitor* is a supervisor process that restarts a machine's nodes. All failures are
/// `MillraceException`.
public interface Supervision {
  /// Runs a monitor until the user interrupts it, and then stops its nodes. Fails with HOME_IN_USE
  /// if the home already has a monitor.
  void monitor(MonitorRequest request, Terminal terminal);

  /// Runs a cluster on this machine until the terminal is interrupted.
  ///
  /// @param onMessage receives messages about what startup is waiting for, and about nodes that it
  ///   continues without
  /// @param onReady receives the nodes once they have started
  void local(
      LocalRequest request,
      Terminal terminal,
      Consumer<String> onMessage,
      Consumer<List<LocalNode>> onReady);

  /// Starts `millrace up` in a separate process session, and relays its output during startup.
  ///
  /// @param options the options to pass to `up`
  /// @return 0 if the node is running or waiting for its cluster, and otherwise its exit status
  int detach(Path home, List<String> options, Terminal terminal, StopSignal stop);

  /// Lists the processes running on a home, with parents before the processes that they started.
  /// Has no side effects.
  List<HomeProcess> processes(Path home);

  /// Asks these processes to stop, in order, and waits for each. Fails with TIMEOUT if one keeps
  /// running.
  void stop(List<HomeProcess> processes);

  /// A long-running Millrace process on a home.
  ///
  /// @param command `up`, `monitor` or `local`
  /// @param api the API address, or empty while the process is starting or if it isn't a gateway
  /// @param unit Millrace's own systemd unit, if that unit started the process
  record HomeProcess(
      String command,
      long pid,
      Optional<URI> api,
      Optional<URI> s3,
      Optional<String> unit,
      Path log) {}

  /// How to run a monitor.
  ///
  /// @param home the home that contains the monitor's settings and folder
  /// @param nodes the homes of the monitored nodes
  /// @param restart false if the monitor only reports and never starts a node
  /// @param settings overrides of `millrace.toml` for the monitor and its nodes
  record MonitorRequest(
      Path home, List<Path> nodes, boolean restart, Map<String, String> settings) {
    public MonitorRequest {
      nodes = List.copyOf(nodes);
      settings = Map.copyOf(settings);
    }
  }

  /// How to run a cluster on this machine.
  ///
  /// @param home the home whose `local` folder contains the nodes' homes
  /// @param machines the number of failure domains, each with a monitor
  /// @param restart whether nodes and monitors that exit are restarted
  /// @param settings the settings for all nodes and monitors
  record LocalRequest(
      Path home,
      int nodes,
      int machines,
      int masters,
      boolean restart,
      Map<String, String> settings) {
    public LocalRequest {
      settings = Map.copyOf(settings);
    }
  }

  /// A node of a cluster on this machine.
  record LocalNode(Member member, long pid, URI api, Path home) {}
}
