package dev.millrace.net.messenger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.wire.message.MessageType;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ControlPortAccessTest {
  @ParameterizedTest
  @CsvSource({"MEMBER, 1024", "CLIENT, 32", "UNKNOWN_PEER, 64", "UNWANTED, 0"})
  void eachKindHasItsOwnNumberOfConnections(ControlPortAccess portAccess, int connections) {
    assertThat(LongStream.range(0, 2000).filter(portAccess::mayConnect).count())
        .isEqualTo(connections);
  }

  @Test
  void onlyMembersSubscribeAndSendEverything() {
    assertThat(Stream.of(ControlPortAccess.values()).filter(ControlPortAccess::maySubscribe))
        .containsExactly(ControlPortAccess.MEMBER);
    assertThat(requests(ControlPortAccess.MEMBER)).containsExactly(MessageType.values());
    assertThat(requests(ControlPortAccess.CLIENT))
        .containsExactly(MessageType.ALIVE, MessageType.WORKER_STATUS, MessageType.FILE_REQUEST);
    assertThat(requests(ControlPortAccess.UNKNOWN_PEER)).containsExactly(MessageType.HELLO);
    assertThat(requests(ControlPortAccess.UNWANTED)).isEmpty();
  }

  private static List<MessageType> requests(ControlPortAccess portAccess) {
    return Stream.of(MessageType.values()).filter(portAccess::mayRequest).toList();
  }
}
