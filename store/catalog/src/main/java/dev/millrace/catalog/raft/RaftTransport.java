package dev.millrace.catalog.raft;

import java.io.IOException;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/// Configures a Raft server's group and transport: either a single voter without a network, or the
/// masters of a cluster. This interface keeps the networking classes out of a standalone node.
interface RaftTransport {
  /// Returns the configuration for a single voter that opens no port.
  ///
  /// @param progress receives progress messages during a slow startup
  static RaftTransport singleVoter(Consumer<String> progress) {
    return new RaftTransport() {
      @Override
      public void showProgress(String line) {
        progress.accept(line);
      }

      @Override
      public RaftPeer self(FolderIdentity identity) {
        return RaftPeer.newBuilder().setId(identity.node().toString()).build();
      }

      @Override
      public boolean startsAsSoleVoter(FolderIdentity identity) {
        return true;
      }

      @Override
      public RaftServer.Builder server(RaftProperties properties, FolderLayout.Prepared folder) {
        RaftSettings.configureSingleVoter(properties);
        return RaftServer.newBuilder().setProperties(properties);
      }
    };
  }

  RaftPeer self(FolderIdentity identity);

  /// Whether this server is known to be the only voter. If not, it starts with an empty group, and
  /// learns the voters from its folder or from a leader.
  boolean startsAsSoleVoter(FolderIdentity identity);

  /// Returns a server builder with these properties and this transport.
  RaftServer.Builder server(RaftProperties properties, FolderLayout.Prepared folder)
      throws IOException;

  /// Shows a progress message to the user who is waiting for startup.
  default void showProgress(String line) {}

  /// Called when this server may have gained or lost leadership. Must not block.
  default void roleChanged() {}

  /// Called when an entry is committed and about to be executed. Raft's internal entries have only
  /// their term and index set.
  default void committed(LogEntryProto entry) {}

  /// Called when Ratis has recorded a configuration entry, which lists the voters.
  default void votersChanged(LogEntryProto entry) {}
}
