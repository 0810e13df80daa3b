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

  static final List<Operation<?, ?>> ALL = List.of(MEASURE_LINE);

  private NetworkOperations() {}
}
