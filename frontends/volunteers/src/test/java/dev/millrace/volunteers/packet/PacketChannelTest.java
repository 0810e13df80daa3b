package dev.millrace.volunteers.packet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.http.TextSocket;
import dev.millrace.testkit.SettableClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The delivery of packets, against a peer that a test plays.
final class PacketChannelTest {
  private final SettableClock clock = new SettableClock(1);
  private final List<Packet> delivered = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private final PacketChannel channel = new PacketChannel(clock, delivered::add);
  private boolean peerReads = true;

  PacketChannelTest() {
    channel.opened(
        new TextSocket() {
          @Override
          public CompletableFuture<?> send(String message) {
            sent.add(message.replace('"', '\''));
            return peerReads ? CompletableFuture.completedFuture(true) : new CompletableFuture<>();
          }

          @Override
          public void abort() {}
        });
  }

  private void receive(String text) {
    channel.received(text.replace('\'', '"'));
  }

  private void pass(long nanos) {
    clock.advanceMillis(TimeUnit.NANOSECONDS.toMillis(nanos));
    channel.step();
  }

  @Test
  void aPacketCountsOnceAndInOrder() {
    for (int id : new int[] {1, 1, 3, 2, 3}) {
      receive("{'type':'cancel','id':" + id + ",'attempt':" + id + ",'later':true}");
    }
    assertThat(delivered)
        .containsExactly(new Packet.Cancel(1), new Packet.Cancel(2), new Packet.Cancel(3));
    assertThat(sent)
        .containsExactly(
            "{'type':'ack','id':1}",
            "{'type':'ack','id':1}",
            "{'type':'ack','id':2}",
            "{'type':'ack','id':3}");
  }

  @Test
  void aPacketIsSentAgainUntilItIsAcknowledged() {
    channel.send(new Packet.Status(Optional.empty()));
    channel.send(new Packet.Cancel(5));
    receive("{'type':'ack','id':1}");
    pass(PacketChannel.RESEND_NANOS);
    receive("{'type':'ack','id':2}");
    pass(PacketChannel.RESEND_NANOS);
    String cancel = "{'type':'cancel','id':2,'attempt':5}";
    assertThat(sent).containsExactly("{'type':'status','id':1}", cancel, cancel);
  }

  @Test
  void aDamagedPacketGetsAnErrorIfItsEnvelopeCanBeRead() {
    receive("{'type':'output','id':1,'attempt':1,'data':'QUJ");
    receive("{'id':1,'type':'output','attempt':1,'data':'not base 64!'}");
    receive("{'type':'dance','id':1}");
    assertThat(sent).hasSize(3).allMatch(text -> text.startsWith("{'type':'error','id':1,'code':"));
    assertThat(sent.getLast()).contains("UNSUPPORTED");
    List.of("", "[]", "{'type':'read'}", "{'type':7,'id':1}", "{'ty", "{'type':'read','id':1e99}")
        .forEach(this::receive);
    assertThat(sent).hasSize(3);
    receive("{'type':'output','id':1,'attempt':1,'data':'QUJD'}");
    assertThat(delivered)
        .singleElement()
        .isInstanceOfSatisfying(
            Packet.Output.class, it -> assertThat(it.data()).asString(UTF_8).isEqualTo("ABC"));
  }

  @Test
  void tooManyDamagedPacketsEndTheConnection() {
    IntStream.range(1, PacketChannel.MAX_DAMAGED).forEach(_ -> receive("?"));
    assertThat(channel.ended()).isNotDone();
    receive("?");
    assertThat(channel.ended()).isDone();
  }

  @Test
  void theWindowBoundsWhatIsInFlight() {
    IntStream.range(0, PacketChannel.WINDOW + 2).forEach(i -> channel.send(new Packet.Cancel(i)));
    assertThat(sent).hasSize(PacketChannel.WINDOW);
    assertThat(channel.awaitWindowSpace(0)).isFalse();
    receive("{'type':'ack','id':3}");
    assertThat(sent).hasSize(PacketChannel.WINDOW + 2);
    assertThat(channel.awaitWindowSpace(0)).isTrue();
  }

  @Test
  void aPeerThatAcknowledgesWithoutReadingLosesItsConnection() {
    peerReads = false;
    for (int id = 1; id <= 20; id++) {
      channel.send(new Packet.Data(1, new byte[Packet.DATA_BYTES]));
      receive("{'type':'ack','id':" + id + "}");
    }
    assertThat(channel.ended()).isCompletedWithValue("the peer does not read");
  }

  @Test
  void aPeerThatFloodsWithoutReadingLosesItsConnection() {
    peerReads = false;
    IntStream.range(0, 20_000).forEach(_ -> receive("{'type':'status','id':1}"));
    assertThat(channel.ended()).isCompletedWithValue("the peer does not read");
  }

  @Test
  void aPeerThatTalksButNeverAcknowledgesLosesItsConnection() {
    channel.send(new Packet.Cancel(1));
    pass(PacketChannel.SILENCE_NANOS / 2);
    receive("{'type':'status','id':1}");
    assertThat(channel.ended()).isNotDone();
    pass(PacketChannel.SILENCE_NANOS / 2);
    assertThat(channel.ended()).isCompletedWithValue("the peer is silent");
  }
}
