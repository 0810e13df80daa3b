package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.NodeAccess.LockTimeout;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.remote.AuthorityTrust;
import dev.millrace.client.remote.Gateway;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.content.DirectFiles;
import dev.millrace.home.GatewayList;
import dev.millrace.home.Home;
import dev.millrace.home.RunningNode;
import dev.millrace.http.Hosts;
import dev.millrace.http.client.TlsChoice;
import dev.millrace.model.Endpoint;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds a cluster's gateways for a command, starting from the command's home (Millrace's data
/// directory). The node that runs on the home comes first, followed by the addresses in the home's
/// `gateways` file. If that file doesn't exist, the nodes that `millrace local` started in
/// `local/1…N` are used.
final class GatewayDiscovery {
  /// The folder that contains the homes created by `millrace local`.
  static final String LOCAL = "local";

  private static final String DIRECT = "MILLRACE_DIRECT";
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Path folder;
  private final Consumer<String> warnings;

  /// @param warnings receives warnings for the user
  GatewayDiscovery(Path folder, Consumer<String> warnings) {
    this.warnings = warnings;
    this.folder = folder;
  }

  /// Connects to the cluster, waiting first if it is still starting on this machine.
  ///
  /// @return empty if the home has no list of gateways, no node of `millrace local` is running, and
  ///   the home has its own store. The caller then uses that store
  /// @throws MillraceException UNAVAILABLE, CANCELLED
  Optional<Millrace> open(LockTimeout lockTimeout) {
    awaitStart(lockTimeout);
    if (!hasGatewayList() && Files.exists(folder.resolve("catalog")) && localGateways().isEmpty()) {
      return Optional.empty();
    }
    RemoteMillrace cluster = RemoteMillrace.ofCluster(this::gateways);
    long leastDirectBytes = shouldBypassGateway() ? DirectFiles.WORTHWHILE_BYTES : Long.MAX_VALUE;
    return Optional.of(
        cluster.with(new DirectFiles(cluster.files(), cluster.plans(), leastDirectBytes)));
  }

  /// Returns whether large files should bypass the gateway and be transferred directly to and from
  /// storage nodes. The variable `MILLRACE_DIRECT` decides if it is set. Otherwise, the gateway is
  /// bypassed unless it is on this machine, which is the case if it has a local socket. Through a
  /// local gateway, the data crosses the network only once anyway.
  private boolean shouldBypassGateway() {
    return switch (System.getenv(DIRECT)) {
      case null -> gateways().getFirst().socket().isEmpty();
      case "always" -> true;
      case "never" -> false;
      default ->
          throw new MillraceException(
              ErrorCode.CONFIGURATION,
              DIRECT + ": not 'always' or 'never': set one of them, or unset it");
    };
  }

  /// Returns whether the leader responds through any gateway.
  boolean hasLeader() {
    try (Millrace cluster = RemoteMillrace.ofCluster(this::gateways)) {
      return cluster.admin().cluster().status().isPresent();
    } catch (MillraceException _) {
      return false;
    }
  }

  private boolean hasGatewayList() {
    return Files.exists(folder.resolve(GatewayList.NAME));
  }

  private void awaitStart(LockTimeout lockTimeout) {
    Clock clock = Clock.system();
    long startNanos = clock.nanoTime();
    for (boolean waitAnnounced = false; isClusterStarting(); waitAnnounced = true) {
      if (Duration.ofNanos(clock.nanoTime() - startNanos).compareTo(lockTimeout.limit()) >= 0) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE,
            "home " + folder + ": its cluster is still starting: wait longer with --wait");
      }
      if (!waitAnnounced) {
        lockTimeout.told().accept("home " + folder + ": waiting until its cluster is ready");
      }
      lockTimeout.stop().pause(PAUSE);
    }
  }

  /// Returns whether the command should wait for a cluster that is starting on this machine. In a
  /// home with a list of gateways, that is so if a process has the home open, but no gateway is up
  /// yet. With `millrace local`, it is so while the process in the file `local/starting` is alive.
  private boolean isClusterStarting() {
    if (hasGatewayList()) {
      return Files.exists(RunningNode.tokenFile(folder))
          && runningGateway(folder).isEmpty()
          && Home.holder(folder).isPresent()
          && !anyListens();
    }
    try {
      long pid =
          Long.parseLong(Files.readString(folder.resolve(LOCAL).resolve("starting")).strip());
      return ProcessHandle.of(pid).isPresent();
    } catch (IOException | NumberFormatException _) {
      return false;
    }
  }

  /// Returns whether any listed gateway accepts connections. This home's node may not be a gateway,
  /// and there is no need to wait for it if another gateway is running.
  private boolean anyListens() {
    for (URI address : GatewayList.read(folder)) {
      try (Socket socket = new Socket()) {
        socket.connect(Endpoint.of(address).resolve(), (int) PAUSE.toMillis());
        return true;
      } catch (IOException _) {
        // Try the next gateway.
      }
    }
    return false;
  }

  private List<Gateway> gateways() {
    List<Gateway> found = hasGatewayList() ? listedGateways() : localGateways();
    if (found.isEmpty()) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE,
          "home %s: none of its cluster's gateways is running: start it with 'millrace %s'"
              .formatted(folder, hasGatewayList() ? "up" : "local N"));
    }
    return found;
  }

  private List<Gateway> listedGateways() {
    if (!Files.exists(RunningNode.tokenFile(folder))) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED,
          "home %s: it has no token for the cluster's API: run the command at a gateway, or copy the file 'token' from a gateway's home"
              .formatted(folder));
    }
    BearerToken token = BearerToken.read(RunningNode.tokenFile(folder));
    Path authority = folder.resolve(GatewayList.AUTHORITY);
    Map<URI, Gateway> found = new LinkedHashMap<>();
    runningGateway(folder)
        .ifPresent(localGateway -> found.put(localGateway.address(), localGateway));
    for (URI address : GatewayList.read(folder)) {
      TlsChoice tls =
          Hosts.isLoopback(Endpoint.of(address).host()) && !Files.exists(authority)
              ? TlsChoice.PLAIN
              : AuthorityTrust.keptIn(authority, token, warnings);
      found.putIfAbsent(address, new Gateway(address, Optional.empty(), token, false, tls));
    }
    return List.copyOf(found.values());
  }

  private List<Gateway> localGateways() {
    Path local = folder.resolve(LOCAL);
    String[] names = local.toFile().list();
    return Stream.ofNullable(names)
        .flatMap(Arrays::stream)
        .sorted()
        .map(local::resolve)
        .filter(Files::isDirectory)
        .flatMap(home -> runningGateway(home).stream())
        .toList();
  }

  private Optional<Gateway> runningGateway(Path home) {
    return RunningNode.find(home)
        .filter(RunningNode::alive)
        .map(node -> node.gateway(home, home.equals(folder)));
  }
}
