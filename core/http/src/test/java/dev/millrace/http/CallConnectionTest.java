package dev.millrace.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CallConnectionTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String OFFER =
      "GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: millrace-calls/1\r\n\r\n";

  private static final class Echo implements CallHandler {
    @Override
    public void admit(String name) {}

    @Override
    public byte[] answer(String name, byte[] request) {
      return request;
    }
  }

  @Test
  void aCallBelowTheMinimumRateEndsItsConnection() throws IOException {
    assertThat(answerWithMinimumRate(0)).contains("200 2");
    assertThat(answerWithMinimumRate(Long.MAX_VALUE)).isEmpty();
  }

  private static Optional<String> answerWithMinimumRate(long bytesPerSecond) throws IOException {
    var limits = new HttpLimits(4096, 4, 4, LONG, LONG, bytesPerSecond, Duration.ZERO, LONG);
    try (HttpServer server =
            HttpServer.start(
                new HttpConfig(
                    "127.0.0.1",
                    0,
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    TrustedProxies.NONE,
                    limits),
                exchange -> exchange.upgradeToCalls(10, new Echo()),
                (status, _, _) -> new Response(status, Map.of(), new byte[0]),
                (_, _, _, _) -> {});
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      var answers = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      socket.getOutputStream().write(OFFER.getBytes(ISO_8859_1));
      assertThat(answers.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst())
          .startsWith("HTTP/1.1 101");
      socket.getOutputStream().write("echo 2\nab".getBytes(ISO_8859_1));
      return Optional.ofNullable(answers.readLine());
    }
  }
}
