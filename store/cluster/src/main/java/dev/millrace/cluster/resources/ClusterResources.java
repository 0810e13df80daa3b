package dev.millrace.cluster.resources;

import dev.millrace.base.MillraceException;
import dev.millrace.cluster.resources.ResourceSampler.Report;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.NodeResources;
import dev.millrace.model.cluster.ResourceSample;
import dev.millrace.model.cluster.ResourceSample.IoRate;
import dev.millrace.net.ClusterView;
import dev.millrace.net.Registration;
import dev.millrace.net.peer.Peers;
import dev.millrace.net.peer.Procedures;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.peer.Service;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Asks the members of a cluster for their resource use. It needs no leader. Thread-safe.
public record ClusterResources(ClusterView view, Peers peers) {
  /// The request holds the number of seconds of history. The response starts with a byte that is 1
  /// if the first sample is the current one. The samples follow, each with its fields in order and
  /// big-endian.
  static final Procedure<Long, Report> REPORT =
      new Procedure<>(
          Service.API,
          "resources",
          Codec.LONG,
          new Codec<>(ClusterResources::write, ClusterResources::read));

  private static final int SAMPLE_BYTES = 7 * Long.BYTES + 2 * Integer.BYTES;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_CONCURRENT_CALLS = 64;

  /// Lets gateways request this node's resource use.
  public static Registration serve(Procedures procedures, ResourceSampler sampler) {
    return procedures.serve(REPORT, (_, seconds) -> sampler.report(seconds));
  }

  /// Returns an entry for every member, including those that don't respond.
  public List<NodeResources> askAll(long historySeconds) {
    return view.map().members().stream()
        .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_CALLS, it -> ask(it, historySeconds)))
        .toList();
  }

  private NodeResources ask(Member member, long historySeconds) {
    String error = "the node is offline";
    if (member.liveness() != Liveness.LOST) {
      try {
        return peers
            .call(member.id(), REPORT, historySeconds, TIMEOUT)
            .of(member.id(), member.machine());
      } catch (MillraceException _) {
        error = "the node is not responding";
      }
    }
    return new NodeResources(
        member.id().toString(), member.machine(), Optional.empty(), List.of(), Optional.of(error));
  }

  private static byte[] write(Report report) {
    var samples = Stream.concat(report.current().stream(), report.history().stream()).toList();
    ByteBuffer out = ByteBuffer.allocate(1 + samples.size() * SAMPLE_BYTES);
    out.put((byte) (report.current().isPresent() ? 1 : 0));
    for (ResourceSample it : samples) {
      out.putLong(it.timeMillis()).putInt(it.cpuPercent());
      out.putLong(it.memoryUsedBytes()).putLong(it.memoryTotalBytes());
      out.putLong(it.disk().inBytesPerSecond()).putLong(it.disk().outBytesPerSecond());
      out.putLong(it.network().inBytesPerSecond()).putLong(it.network().outBytesPerSecond());
      out.putInt(it.runningTasks());
    }
    return out.array();
  }

  private static Report read(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Optional<ResourceSample> current = in.get() == 1 ? Optional.of(sample(in)) : Optional.empty();
    List<ResourceSample> history = new ArrayList<>();
    while (in.hasRemaining()) {
      history.add(sample(in));
    }
    return new Report(current, history);
  }

  private static ResourceSample sample(ByteBuffer in) {
    return new ResourceSample(
        in.getLong(),
        in.getInt(),
        in.getLong(),
        in.getLong(),
        new IoRate(in.getLong(), in.getLong()),
        new IoRate(in.getLong(), in.getLong()),
        in.getInt());
  }
}
