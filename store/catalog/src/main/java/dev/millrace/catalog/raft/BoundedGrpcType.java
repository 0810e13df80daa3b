package dev.millrace.catalog.raft;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;

/// Ratis' gRPC transport, except that a leader sends a checkpoint in bounded memory
/// ([CheckpointPieces]), and its heartbeats at a fixed rate. The messages are the same.
///
/// Public with a public constructor because Ratis makes it by its name.
public final class BoundedGrpcType implements RpcType {
  @Override
  public String name() {
    return BoundedGrpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new GrpcFactory(parameters) {
      @Override
      public LogAppender newLogAppender(
          RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        return new Appender(server, leader, follower);
      }
    };
  }

  private static final class Appender extends GrpcLogAppender {
    private final long timeoutMillis;

    Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      super(server, leader, follower);
      timeoutMillis =
          RaftServerConfigKeys.Rpc.timeoutMin(server.getRaftServer().getProperties())
              .toLong(TimeUnit.MILLISECONDS);
    }

    /// Ratis' rule, with the configured time-out. A follower may not have a longer one when this
    /// leader has.
    @Override
    public long getHeartbeatWaitTimeMs() {
      long sinceAnswer = getFollower().getLastRpcResponseTime().elapsedTimeMs();
      long sinceHeartbeat = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
      return Math.min(
          super.getHeartbeatWaitTimeMs(),
          Math.max(timeoutMillis / 2 - sinceAnswer, timeoutMillis / 4 - sinceHeartbeat));
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
        String requestId, SnapshotInfo snapshot) {
      Iterable<InstallSnapshotRequestProto> pieces =
          super.newInstallSnapshotRequests(requestId, snapshot);
      return () -> new CheckpointPieces(pieces.iterator());
    }
  }
}
