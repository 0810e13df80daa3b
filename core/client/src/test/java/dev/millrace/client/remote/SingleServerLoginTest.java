package dev.millrace.client.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.base.Waits;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.login.Login;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A login that knows of no other gateway doesn't pay the costs of failing over.
final class SingleServerLoginTest {
  /// The server has one thread, so it responds to no probe while it stalls.
  private final HttpServer server;

  private final List<Boolean> putsWithId = new CopyOnWriteArrayList<>();
  private volatile Duration stall = Duration.ZERO;

  @TempDir Path home;

  SingleServerLoginTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("GET")) {
        Waits.pause("server", stall);
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("{\"buckets\": []}".getBytes(UTF_8));
        return;
      }
      if (exchange.getRequestMethod().equals("PUT")) {
        putsWithId.add(exchange.getRequestHeaders().containsKey(ApiNames.VERSION));
      }
      exchange.sendResponseHeaders(500, -1);
    }
  }

  private Millrace connect() {
    URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return new Login(address, "ada", BearerToken.random()).connect(home);
  }

  /// An id contains the PC's time, and the server refuses one that is more than a day ahead.
  @Test
  void theServerChoosesTheVersionId() {
    var put = PutRequest.of(new BucketName("lab"), new ObjectKey("a"));
    try (Millrace client = connect()) {
      assertThatThrownBy(() -> client.files().put(put, InputStream.nullInputStream()))
          .hasMessageContaining("status 500");
    }
    assertThat(putsWithId).containsExactly(false);
  }

  @Test
  @Tag("full")
  void aCallOutlastsAShortOutage() {
    stall = Duration.ofSeconds(12);
    try (Millrace client = connect()) {
      assertThat(client.files().buckets()).isEmpty();
    }
  }

  @Test
  void anUnreadableListOfGatewaysIsIgnored() throws IOException {
    Files.createDirectory(home.resolve("login-gateways"));
    try (Millrace client = connect()) {
      assertThat(client.files().buckets()).isEmpty();
    }
  }
}
