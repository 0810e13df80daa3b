package dev.millrace.volunteers.packet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.millrace.base.Id128;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import dev.millrace.model.VolunteerLimits;
import dev.millrace.testkit.FuzzTarget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The input is a packet. One that is accepted must survive being written and read again.
final class PacketFuzzTest extends FuzzTarget {

  @Override
  protected List<byte[]> samples() throws Exception {
    return Stream.of(
            new Packet.Hello(
                1,
                2,
                4,
                Map.of("count", 1L),
                new VolunteerLimits(1.5, 1 << 30, Optional.of("18-08"), true),
                true,
                Optional.of("busy")),
            new Packet.Read(1, 0, 0, 100),
            new Packet.Output(1, Optional.of("a"), new byte[5]),
            new Packet.Data(1, new byte[4]),
            new Packet.Result(1, new byte[3], Map.of("lines", 2L)),
            new Packet.Failed(1, "why"),
            new Packet.Task(
                1,
                new JobId(new Id128(1, 2)),
                0,
                Priority.NORMAL,
                "grep",
                List.of("a"),
                1,
                List.of(new Packet.Part(0, "in", 0, 9)),
                Optional.of("gzip 6 00")))
        .map(packet -> PacketCodec.write(1, packet).getBytes(UTF_8))
        .toList();
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    String text = new String(input, UTF_8);
    PacketCodec.envelope(text)
        .ifPresent(envelope -> {
          String written = PacketCodec.write(1, PacketCodec.read(envelope, text));
          assertThatCode(() -> PacketCodec.read(envelope, written)).doesNotThrowAnyException();
        });
  }
}
