package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class CheckpointMessagesTest {
  private static final int PIECES = 17;

  @Test
  void aPieceIsUnchangedWhileItMayBeUnanswered() {
    List<InstallSnapshotRequestProto> source =
        IntStream.range(0, PIECES)
            .mapToObj(index -> piece(index, CheckpointMessages.PIECE_BYTES * (index % 3) / 2))
            .toList();
    List<InstallSnapshotRequestProto> sent = new ArrayList<>();
    new CheckpointMessages(source.iterator())
        .forEachRemaining(piece -> {
          sent.add(piece);
          int oldest = Math.max(0, sent.size() - 1 - CheckpointMessages.IN_FLIGHT);
          for (int index = oldest; index < sent.size(); index++) {
            assertThat(sent.get(index).equals(source.get(index))).as("piece %d", index).isTrue();
          }
        });
    assertThat(sent).hasSize(PIECES);
  }

  @Test
  void piecesThatAreKeptShareAFewBuffers() {
    List<ByteString> kept = new ArrayList<>();
    new CheckpointMessages(IntStream.range(0, PIECES).mapToObj(index -> piece(index, 1)).iterator())
        .forEachRemaining(piece -> kept.add(piece.getSnapshotChunk().getFileChunks(0).getData()));
    assertThat(kept.stream().map(data -> data.byteAt(0)).distinct())
        .hasSize(CheckpointMessages.IN_FLIGHT + 1);
  }

  private static InstallSnapshotRequestProto piece(int index, int sizeBytes) {
    byte[] data = new byte[sizeBytes];
    Arrays.fill(data, (byte) index);
    return InstallSnapshotRequestProto.newBuilder()
        .setSnapshotChunk(
            InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                .setRequestIndex(index)
                .addFileChunks(
                    FileChunkProto.newBuilder()
                        .setFilename("file")
                        .setData(ByteString.copyFrom(data))))
        .build();
  }
}
