package dev.millrace.catalog.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Ratis' gRPC transport, modified to use Millrace's [Appender], which sends checkpoints in bounded
/// memory. The wire protocol is unchanged.
///
/// The class and its constructor are public because Ratis instantiates it by name.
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
        return parameters
            .getNonNull(Appenders.PARAMETER, Appenders.class)
            .create(server, leader, follower);
      }
    };
  }
}
