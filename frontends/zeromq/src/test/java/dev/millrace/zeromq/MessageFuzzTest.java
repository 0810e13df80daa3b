package dev.millrace.zeromq;

import dev.millrace.testkit.Checkout;
import dev.millrace.testkit.FuzzTarget;
import dev.millrace.wire.message.Call;
import dev.millrace.wire.message.Envelope;
import dev.millrace.wire.message.MessageCodec;
import dev.millrace.wire.zeromq.ClientCodec;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The input is the length of a message's first frame, in one byte, and then its three frames.
final class MessageFuzzTest extends FuzzTarget {

  @Override
  protected List<byte[]> samples() throws Exception {
    List<byte[]> samples = new ArrayList<>();
    for (String name :
        List.of(
            "file_request",
            "file_request_protobuf",
            "worker_status_idle",
            "worker_status_finished")) {
      List<String> frames =
          Files.readAllLines(Checkout.resolve("docs/examples/zeromq/golden/" + name + ".hex"))
              .stream()
              .filter(line -> !line.startsWith("#"))
              .map(line -> line.replace(" ", ""))
              .toList();
      samples.add(
          HexFormat.of()
              .parseHex(
                  "%02x".formatted(frames.getFirst().length() / 2) + String.join("", frames)));
    }
    return samples;
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    var in = new ByteArrayInputStream(input);
    List<byte[]> frames =
        List.of(
            in.readNBytes(Math.max(0, in.read())), in.readNBytes(Call.BYTES), in.readAllBytes());
    if (MessageCodec.read(frames) instanceof Envelope.Valid valid) {
      ClientCodec.read(valid.message());
    }
  }
}
