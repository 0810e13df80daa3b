package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import java.util.List;
import java.util.Optional;

/// The network between the machines of a cluster, and access to a node from other computers.
public final class NetworkOperations {

  /// A network link from one member to another, identified by their full ids.
  public record Line(String from, String to) {}

  public record LineMeasurement(long bytesPerSecond, long roundTripMicros) {}

  public static final Operation<Line, LineMeasurement> MEASURE_LINE =
      Operation.of(
          "measure-line",
          "POST /cluster/line-measurements",
          Permission.ADMINISTRATOR,
          Line.class,
          LineMeasurement.class,
          "Measures bandwidth and round-trip time between two nodes for one second");

  /// An address of a gateway, and the SHA-256 fingerprint of the certificate that it presents.
  public record VerifiedGateway(String url, String fingerprint) {}

  /// The gateways of a cluster. The list is empty for a node that is not in a cluster.
  public record Gateways(List<VerifiedGateway> gateways) {}

  public static final Operation<Operation.None, Gateways> LIST_GATEWAYS =
      Operation.of(
          "list-gateways",
          "GET /gateways",
          Permission.SIGNED_IN,
          Operation.None.class,
          Gateways.class,
          "Lists the cluster's gateways and their certificates, so that a client can fail over");

  /// Whether other computers can connect to this node.
  ///
  /// @param switchable false if the node's settings decide, as they do in a cluster or when
  ///   `api.host` is set
  /// @param url the address with which links and invitations begin
  /// @param addresses the machine's network addresses, one of which is used in links
  /// @param fingerprint the SHA-256 fingerprint of the HTTPS certificate, while access is enabled
  public record NetworkAccess(
      boolean enabled,
      boolean switchable,
      String url,
      List<String> addresses,
      Optional<String> fingerprint) {}

  /// Turns network access on or off.
  ///
  /// @param address the one to use in links; absent for the machine's first address
  public record SetNetworkAccess(boolean enabled, Optional<String> address) {}

  public static final Operation<Operation.None, NetworkAccess> GET_ACCESS =
      Operation.of(
          "get-network-access",
          "GET /network-access",
          Permission.ADMINISTRATOR,
          Operation.None.class,
          NetworkAccess.class,
          "Shows whether other computers can connect to this node");
  public static final Operation<SetNetworkAccess, NetworkAccess> SET_ACCESS =
      Operation.of(
          "set-network-access",
          "POST /network-access",
          Permission.ADMINISTRATOR,
          SetNetworkAccess.class,
          NetworkAccess.class,
          "Lets other computers connect to a standalone node over HTTPS, or stops them");

  private NetworkOperations() {}
}
