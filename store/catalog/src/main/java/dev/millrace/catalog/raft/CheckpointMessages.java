package dev.millrace.catalog.raft;

import dev.millrace.base.ByteUnits;
import java.util.Iterator;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/// Iterates over the messages in which the Raft leader sends a catalog checkpoint to a follower.
/// Each message carries one piece of a file, which this class copies into one of a few reused
/// buffers. A message stays valid until [#IN_FLIGHT] more have been taken. Not thread-safe.
///
/// Ratis 3.3.0 holds on to each message until its timeout expires, even after the response has
/// arrived (`StreamObserverWithTimeout`). With a separate buffer for each message, the leader's
/// heap would have to hold everything that the network can carry in that time.
final class CheckpointMessages implements Iterator<InstallSnapshotRequestProto> {
  static final int PIECE_BYTES = (int) ByteUnits.MIB;

  /// Ratis sends a piece only while fewer than this many are awaiting a response.
  static final int IN_FLIGHT = 4;

  private final Iterator<InstallSnapshotRequestProto> source;

  /// There is one more buffer than there are pieces in flight, because Ratis takes the next piece
  /// before it waits for a response.
  private final byte[][] buffers = new byte[IN_FLIGHT + 1][PIECE_BYTES];

  private int nextBuffer;

  /// @param source messages that each contain one file chunk of at most [#PIECE_BYTES]
  CheckpointMessages(Iterator<InstallSnapshotRequestProto> source) {
    this.source = source;
  }

  @Override
  public boolean hasNext() {
    return source.hasNext();
  }

  @Override
  public InstallSnapshotRequestProto next() {
    InstallSnapshotRequestProto.Builder message = source.next().toBuilder();
    FileChunkProto.Builder part = message.getSnapshotChunkBuilder().getFileChunksBuilder(0);
    ByteString data = part.getData();
    byte[] buffer = buffers[nextBuffer];
    nextBuffer = (nextBuffer + 1) % buffers.length;
    data.copyTo(buffer, 0);
    part.setData(UnsafeByteOperations.unsafeWrap(buffer, 0, data.size()));
    return message.build();
  }
}
