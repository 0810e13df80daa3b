package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ReadBarrier;
import dev.millrace.base.ReadScope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// Which queries of a request can reuse a read barrier.
final class RequestScopeTest implements HttpHandler {
  private final List<Boolean> reused = new CopyOnWriteArrayList<>();

  @Override
  public boolean sharesReadBarrier() {
    return true;
  }

  /// Makes two queries before the response begins, and two while it is streamed.
  @Override
  public void handle(Exchange exchange) {
    query();
    query();
    exchange.respond(
        200,
        Map.of(),
        OptionalLong.empty(),
        _ -> {
          query();
          query();
        });
  }

  private void query() {
    ReadScope.query(barrier -> {
      reused.add(barrier.point().isPresent());
      barrier.set(Optional.of(new ReadBarrier.Point(1, 1)));
      return true;
    });
  }

  @Test
  void requestsOnOneConnectionHaveTheirOwnBarriersAndStreamsShareNone() throws IOException {
    send("GET / HTTP/1.1\r\nHost: x\r\n\r\nGET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    assertThat(reused).containsExactly(false, true, false, false, false, true, false, false);
  }

  @Test
  void aRequestThatWritesSharesNoBarrier() throws IOException {
    send("DELETE / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    assertThat(reused).containsExactly(false, false, false, false);
  }

  private void send(String requests) throws IOException {
    var config =
        new HttpConfig(
            "127.0.0.1",
            0,
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            TrustedProxies.NONE,
            HttpLimits.standard());
    ErrorBody errors = (status, _, _) -> new Response(status, Map.of(), new byte[0]);
    try (HttpServer server = HttpServer.start(config, this, errors, (_, _, _, _) -> {});
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
    }
  }
}
