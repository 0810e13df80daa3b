package dev.millrace.catalog.raft;

import java.lang.reflect.InvocationTargetException; // NOLINT: thrown by the call below
import java.lang.reflect.Method; // NOLINT: Ratis has no public way to make a server vote
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a server of Ratis, the Raft library, vote after a change of voters was interrupted.
///
/// A server whose log doesn't list it among both the old and the new voters starts in the state
/// `STARTING`, and refuses all vote requests until a leader contacts it. If the election needs its
/// vote, there is never a leader again. Raft itself lets a server vote whatever voters its log
/// lists, because a candidate asks only those that count.
final class RatisVoting {
  private static final Logger LOG = LoggerFactory.getLogger(RatisVoting.class);

  private RatisVoting() {}

  /// Makes a server an ordinary follower if it still waits for its first leader. Call it when a
  /// candidate asks for the server's vote, and no earlier: a follower that isn't among its own
  /// log's voters shuts down when it hears from no leader.
  static void enable(RaftServer.Division raft) {
    // Ratis holds this lock when a leader's message causes the same transition.
    synchronized (raft) {
      if (raft.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
        return;
      }
      try {
        Method start = // NOLINT: the method is private
            raft.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class);
        start.setAccessible(true); // NOLINT: the method is private
        start.invoke(raft, RaftPeerRole.FOLLOWER);
      } catch (InvocationTargetException e) {
        throw new IllegalStateException("the Raft server is closing", e);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("bug: this version of Ratis starts its followers differently", e);
      }
    }
    LOG.info("event=master-starts-voting master={}", raft.getId());
  }
}
