package dev.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A greedy client and a modest one, at two addresses of the loopback interface.
@Timeout(120)
final class ConnectionLimitsTest {
  private static final String GREEDY = "127.0.0.2";
  private static final String MODEST = "127.0.0.3";
  private static final Duration NEVER = Duration.ofHours(1);

  private final List<Socket> sockets = new ArrayList<>();
  private final Semaphore holding = new Semaphore(0);
  private int port;

  /// A server for 16 connections.
  private HttpServer start(int requests, Duration idle, String... proxies) {
    var limits = new HttpLimits(1 << 20, 16, requests, idle, NEVER, 0, NEVER, Duration.ZERO);
    HttpServer server =
        HttpServer.start(
            new HttpConfig(
                "127.0.0.1",
                0,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                TrustedProxies.parse(List.of(proxies)),
                limits),
            exchange -> {
              if (exchange.path().equals("/hold")) {
                holding.release();
                Waits.pause("request", NEVER);
              }
              exchange.respond(new Response(200, Map.of(), new byte[0]));
            },
            (status, _, _) -> new Response(status, Map.of(), new byte[0]),
            (_, _, _, _) -> {});
    port = server.port();
    return server;
  }

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private Socket connect(String from) throws IOException {
    sockets.add(new Socket("127.0.0.1", port, InetAddress.ofLiteral(from), 0));
    sockets.getLast().setSoTimeout(60_000);
    return sockets.getLast();
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static String ask(Socket socket) throws IOException {
    send(socket, "GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
  }

  private void hold(int requests) throws IOException {
    for (int i = 0; i < requests; i++) {
      send(connect(GREEDY), "GET /hold HTTP/1.1\r\nHost: x\r\n\r\n");
      holding.acquireUninterruptibly();
    }
  }

  @Test
  void idleConnectionsOfOneAddressPushOutOnlyEachOther() throws IOException {
    try (HttpServer _ = start(16, NEVER)) {
      Socket oldest = connect(MODEST);
      for (int i = 0; i < 50; i++) {
        assertThat(ask(connect(GREEDY))).contains("200");
      }
      assertThat(ask(oldest)).contains("200");
    }
  }

  @Test
  void runningRequestsOfOneAddressLeaveConnectionsForOthers() throws IOException {
    try (HttpServer _ = start(16, NEVER)) {
      hold(14);
      for (int i = 0; i < 50; i++) {
        assertThat(connect(GREEDY).getInputStream().read()).isNegative();
      }
      assertThat(ask(connect(MODEST))).contains("200");
    }
  }

  @Test
  void aNamedProxyMayHaveAllConnections() throws IOException {
    try (HttpServer _ = start(16, NEVER, GREEDY)) {
      hold(15);
      assertThat(ask(connect(GREEDY))).contains("200");
    }
  }

  @Test
  void oneClientDoesNotTakeAllRequests() throws IOException {
    try (HttpServer _ = start(8, NEVER)) {
      hold(8);
      assertThat(ask(connect(GREEDY))).contains("503");
      assertThat(ask(connect(MODEST))).contains("200");
    }
  }

  @Test
  void aHeadThatTricklesIsCutOff() throws IOException {
    try (HttpServer _ = start(16, Duration.ofSeconds(1))) {
      Socket slow = connect(GREEDY);
      assertThatThrownBy(
              () -> {
                send(slow, "GET /");
                while (true) {
                  send(slow, "a");
                  Waits.pause("client", Duration.ofMillis(20));
                }
              })
          .isInstanceOf(IOException.class);
    }
  }
}
