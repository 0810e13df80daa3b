package dev.millrace.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.millrace.testkit.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The input is a server's response. Its body must not depend on how the network splits it.
final class HttpReplyFuzzTest extends FuzzTarget {
  private static final String OK = "HTTP/1.1 200 OK\r\n";
  private static final String CHUNKED = OK + "Transfer-Encoding: chunked\r\n\r\n";

  @Override
  protected List<byte[]> samples() {
    return texts(
        OK + "Content-Length: 5\r\nConnection: close\r\n\r\nhello",
        CHUNKED + "2;a=b\r\nhe\r\nA\r\n0123456789\r\n0\r\nTrailer: 1\r\n\r\n",
        "HTTP/1.1 204 No Content\r\n\r\n",
        "200 5\nhello");
  }

  @Override
  protected void parse(byte[] input) throws IOException {
    assertThat(body(input, input.length)).isEqualTo(body(input, 1)).hasSizeLessThan(input.length);
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof IOException;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CHUNKED + "-1\r\nx\r\n0\r\n\r\n",
        CHUNKED + "-0\r\n\r\n",
        CHUNKED + "+1\r\nx\r\n0\r\n\r\n",
        CHUNKED + "ffffffffffffffff\r\nx",
        OK + "Content-Length: +1\r\n\r\nx",
        OK + "Name: a\rb\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.1 -20 OK\r\n\r\n"
      })
  void aMalformedResponseIsRefused(String response) {
    assertThatIOException().isThrownBy(() -> parse(response.getBytes(UTF_8)));
  }

  @Test
  void repeatedHeadersCountTowardsTheLimit() {
    aMalformedResponseIsRefused(OK + "Content-Length: 0\r\n".repeat(1000) + "\r\n");
  }

  private static byte[] body(byte[] input, int packetBytes) throws IOException {
    try (var connection =
        new HttpConnection(new Replay(new ByteArrayInputStream(input), packetBytes), false)) {
      boolean upgraded = input.length > 0 && input[0] != 'H';
      HttpReply reply = upgraded ? connection.call("name", new byte[0]) : connection.receive("GET");
      assertThat(reply.status()).isBetween(0, 999);
      assertThat(String.join("", reply.headers().values())).doesNotContain("\r", "\n");
      return reply.body().readAllBytes();
    }
  }

  private record Replay(ByteArrayInputStream input, int packetBytes) implements Transport {
    @Override
    public int read(byte[] target, int offset, int length) {
      return input.read(target, offset, Math.min(length, packetBytes));
    }

    @Override
    public int readArrived(byte[] target) {
      return read(target, 0, target.length);
    }

    @Override
    public void write(ByteBuffer... parts) {}

    @Override
    public void close() {}
  }
}
