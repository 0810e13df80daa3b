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

/// Sends the leader's log to one follower. Unlike Ratis' own, it sends a checkpoint in bounded
/// memory, and heartbeats at a fixed rate and when a query waits for one. Thread-safe.
final class Appender extends GrpcLogAppender {
  private final long timeoutMillis;
  private final AtomicLong awaitedIndex = new AtomicLong();
  private final AtomicLong announcedIndex = new AtomicLong();

  Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    super(server, leader, follower);
    timeoutMillis =
        RaftServerConfigKeys.Rpc.timeoutMin(server.getRaftServer().getProperties())
            .toLong(TimeUnit.MILLISECONDS);
  }

  /// Tells the follower soon that this entry is committed. Otherwise it learns that with the next
  /// entry or heartbeat.
  void announceCommit(long index) {
    if (awaitedIndex.getAndAccumulate(index, Math::max) < index) {
      notifyLogAppender();
    }
  }

  /// Ratis' rule, with the configured time-out. A follower may not have a longer one when this
  /// leader has.
  @Override
  public long getHeartbeatWaitTimeMs() {
    triggerAwaitedHeartbeat();
    long sinceAnswer = getFollower().getLastRpcResponseTime().elapsedTimeMs();
    long sinceHeartbeat = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
    return Math.min(
        super.getHeartbeatWaitTimeMs(),
        Math.max(timeoutMillis / 2 - sinceAnswer, timeoutMillis / 4 - sinceHeartbeat));
  }

  /// A heartbeat commits nothing while entries are under way. Their answer wakes this appender.
  private void triggerAwaitedHeartbeat() {
    long index = awaitedIndex.get();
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
    return () -> new CheckpointPieces(pieces.iterator());
  }
}
