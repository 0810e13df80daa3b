package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import java.util.List;

/// The network between the machines of a cluster.
public final class NetworkOperations {

  /// One direction between two members, by their full ids.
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

  static final List<Operation<?, ?>> ALL = List.of(MEASURE_LINE, LIST_GATEWAYS);

  private NetworkOperations() {}
}
