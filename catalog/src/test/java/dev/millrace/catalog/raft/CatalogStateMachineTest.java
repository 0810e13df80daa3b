package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.catalog.rocks.RocksTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CatalogStateMachineTest {
  @TempDir Path temp;

  @Test
  void anotherClientsEntryOfTheSameNumberAnswersNoCallersHere() throws IOException {
    ClientId self = ClientId.randomId();
    Path database = temp.resolve("db");
    CatalogStateMachine machine =
        new CatalogStateMachine(
            self,
            database,
            new RocksTables(database),
            new CheckpointFolder(temp.resolve("checkpoints")),
            _ -> {},
            _ -> {},
            _ -> {});
    PendingEntry entry = new PendingEntry(7, 1, CatalogFolder.FORMAT, List.of());
    machine.expect(entry);
    assertThat(machine.startTransaction(request(self, 7)).getStateMachineContext()).isSameAs(entry);
    assertThat(machine.startTransaction(request(ClientId.randomId(), 7)).getStateMachineContext())
        .isNull();
    machine.close();
  }

  private static RaftClientRequest request(ClientId client, long callId) {
    return RaftClientRequest.newBuilder()
        .setClientId(client)
        .setServerId(RaftPeerId.valueOf("self"))
        .setGroupId(RaftGroupId.randomId())
        .setCallId(callId)
        .setMessage(Message.EMPTY)
        .setType(RaftClientRequest.writeRequestType())
        .build();
  }
}
