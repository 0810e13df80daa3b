package dev.millrace.catalog.raft;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.statemachine.SnapshotInfo;

/// Replicates the leader's log to one follower. Unlike Ratis' own appender, it sends checkpoints in
/// bounded memory, and sends heartbeats both at a fixed rate and whenever a query is waiting for
/// one. Thread-safe.
final class Appender extends GrpcLogAppender {
  /// The configured minimum election timeout.
  private final long timeoutMillis;

  /// The highest commit index that a query on the follower is waiting for.
  private final AtomicLong indexToAnnounce = new AtomicLong();

  /// The last commit index for which an extra heartbeat was sent, so that it is sent only once.
  private final AtomicLong announcedIndex = new AtomicLong();

  Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    super(server, leader, follower);
    timeoutMillis =
        RaftServerConfigKeys.Rpc.timeoutMin(server.getRaftServer().getProperties())
            .toLong(TimeUnit.MILLISECONDS);
  }

  /// Promptly tells the follower that this entry is committed, instead of leaving that to the next
  /// entry or heartbeat.
  void announceCommit(long index) {
    if (indexToAnnounce.getAndAccumulate(index, Math::max) < index) {
      notifyLogAppender();
    }
  }

  /// Returns the time until the next heartbeat is due. This applies Ratis' own rule, but to the
  /// configured election timeout. Ratis would use this leader's current timeout, which may have
  /// been lengthened. The follower's timeout could then expire before the next heartbeat.
  @Override
  public long getHeartbeatWaitTimeMs() {
    triggerAwaitedHeartbeat();
    long sinceResponse = getFollower().getLastRpcResponseTime().elapsedTimeMs();
    long sinceHeartbeat = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
    // A heartbeat is due once half the timeout has passed since the last response, and a quarter
    // of it since the last heartbeat.
    return Math.min(
        super.getHeartbeatWaitTimeMs(),
        Math.max(timeoutMillis / 2 - sinceResponse, timeoutMillis / 4 - sinceHeartbeat));
  }

  /// Sends a heartbeat if a commit is waiting to be announced. A heartbeat doesn't advance the
  /// follower's commit index while entries are in flight, so in that case nothing is sent. The
  /// response to those entries wakes the appender, which then calls this method again.
  private void triggerAwaitedHeartbeat() {
    long index = indexToAnnounce.get();
    if (index > getFollower().getCommitIndex()
        && !hasAppendEntries()
        && !hasPendingDataRequests()
        && announcedIndex.getAndSet(index) < index) {
      triggerHeartbeat();
    }
  }

  @Override
  public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
      String requestId, SnapshotInfo snapshot) {
    Iterable<InstallSnapshotRequestProto> pieces =
        super.newInstallSnapshotRequests(requestId, snapshot);
    return () -> new CheckpointMessages(pieces.iterator());
  }
}
