package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.catalog.rocks.RocksTables;
import dev.millrace.catalog.state.CatalogCore;
import dev.millrace.catalog.state.CatalogTables;
import dev.millrace.catalog.state.EntryTime;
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
    CatalogStateMachine machine = machine(self);
    PendingEntry entry = new PendingEntry(7, EntryTime.of(1), CatalogFolder.FORMAT, List.of());
    machine.registerPending(entry);
    assertThat(machine.startTransaction(request(self, 7)).getStateMachineContext()).isSameAs(entry);
    assertThat(machine.startTransaction(request(ClientId.randomId(), 7)).getStateMachineContext())
        .isNull();
    machine.close();
  }

  @Test
  void aSecondCheckpointIsRefusedUntilTheFirstIsLoaded() throws IOException {
    try (CatalogStateMachine machine = machine(ClientId.randomId());
        RocksTables leaders = new RocksTables(temp.resolve("leader"))) {
      machine.getLifeCycle().startAndTransition(() -> {}, IOException.class);
      new CatalogCore(leaders).skip(new CatalogTables.Applied(1, 5));
      machine.pause();
      new CheckpointFolder(temp.resolve("checkpoints")).take(leaders);

      assertThatThrownBy(machine::pause).hasMessageContaining("still loading");
      machine.reinitialize();
      machine.pause();
      assertThat(machine.tables().applied().index()).isEqualTo(5);
    }
  }

  @Test
  void noEntryIsExecutedAfterAGap() {
    try (CatalogStateMachine machine = machine(ClientId.randomId())) {
      machine.notifyTermIndexUpdated(1, 0);
      assertThatThrownBy(() -> machine.notifyTermIndexUpdated(1, 2))
          .hasMessageContaining("does not follow");
      assertThat(machine.tables().applied().index()).isZero();
      assertThat(machine.failure()).isPresent();
    }
  }

  private CatalogStateMachine machine(ClientId self) {
    Path database = temp.resolve("db");
    return new CatalogStateMachine(
        self,
        database,
        new RocksTables(database),
        new CheckpointFolder(temp.resolve("checkpoints")),
        _ -> {},
        _ -> {},
        _ -> {});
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
