package dev.millrace.cluster.lease;

import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.model.cluster.Problem;
import dev.millrace.wire.peer.BalancerCalls;
import dev.millrace.wire.proto.BalancerMessages.LeaseRequest;
import dev.millrace.wire.proto.BalancerMessages.LeaseResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests and renews, on behalf of one node, the lease that makes it the primary balancer (job
/// scheduler). The leading master grants the lease, each time with a new epoch. Not thread-safe.
public final class LeaseClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseClient.class);

  /// The interval between requests from the primary and from the auxiliary (the next in line).
  static final Duration RENEWAL_INTERVAL = Duration.ofMillis(250);

  /// The pause between the requests of any other candidate.
  static final Duration STANDBY_INTERVAL = Duration.ofSeconds(1);

  private final Function<LeaseRequest, LeaseResponse> leader;
  private final Consumer<HeldLease> onElected;
  private final IdSource ids;
  private final Clock clock;

  /// A random number that is sent with each request, and replaced whenever this node gives up the
  /// lease. The new value tells the leader that the lease is free.
  private long nonce;

  private @Nullable HeldLease lease;

  /// @param leader sends a request to the leader
  /// @param onElected called whenever this node is granted a new epoch. It must not block
  public LeaseClient(
      Function<LeaseRequest, LeaseResponse> leader,
      Consumer<HeldLease> onElected,
      IdSource ids,
      Clock clock) {
    this.leader = leader;
    this.onElected = onElected;
    this.ids = ids;
    this.clock = clock;
    this.nonce = ids.random64();
  }

  /// Sends one request, and returns the pause before the next. A response with epoch 0 means that
  /// this node doesn't hold the lease.
  ///
  /// @param idle whether this node's balancer is running and has no jobs, so that the lease may
  ///   pass to a better candidate
  /// @param refusedReports how many worker reports the balancer has rejected in its epoch. It is
  ///   passed to the leader for status displays
  /// @param workerProblems problems with workers, which `millrace health` should report
  public Duration step(boolean idle, long refusedReports, List<Problem> workerProblems) {
    if (lease != null && lease.ended()) {
      endLease();
    }
    long sentNanos = clock.nanoTime();
    Duration interval = RENEWAL_INTERVAL;
    try {
      LeaseResponse response =
          leader.apply(
              LeaseRequest.newBuilder()
                  .setNonce(nonce)
                  .setPid(ProcessHandle.current().pid())
                  .setHolds(lease != null)
                  .setIdle(idle)
                  .setRefusedReports(refusedReports)
                  .addAllWorkerProblems(
                      workerProblems.stream().map(BalancerCalls::writeProblem).toList())
                  .build());
      if (lease == null && response.getEpoch() == 0) {
        interval = response.getAuxiliary() ? RENEWAL_INTERVAL : STANDBY_INTERVAL;
      } else {
        applyResponse(response.getEpoch(), sentNanos);
        // If the lease has just ended, send the next request at once: its new nonce frees the
        // lease.
        interval = lease == null ? Duration.ZERO : RENEWAL_INTERVAL;
      }
    } catch (MillraceException e) {
      LOG.debug("event=bid-unanswered reason=\"{}\"", e.getMessage());
    }
    return Duration.ofNanos(Math.max(0, interval.toNanos() - (clock.nanoTime() - sentNanos)));
  }

  private void applyResponse(long epoch, long sentNanos) {
    if (lease == null) {
      LOG.info("event=primary-began epoch={}", epoch);
      lease = new HeldLease(epoch, sentNanos, clock);
      onElected.accept(lease);
    } else if (lease.epoch() == epoch) {
      lease.recordRenewal(sentNanos);
    } else {
      endLease();
    }
  }

  private void endLease() {
    if (lease != null) {
      LOG.info("event=primary-ended epoch={}", lease.epoch());
      lease.end();
      lease = null;
      nonce = ids.random64();
    }
  }

  /// Ends the current epoch locally. The leader isn't told, and the lease simply lapses.
  @Override
  public void close() {
    endLease();
  }
}
