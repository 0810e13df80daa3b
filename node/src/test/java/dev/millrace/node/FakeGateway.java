package dev.millrace.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.millrace.base.Clock;
import dev.millrace.http.tls.SelfSignedCertificateStore;
import dev.millrace.http.tls.ServerCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// An HTTPS server that responds to `login` and `ls`, and counts the requests that reach it.
final class FakeGateway implements AutoCloseable {
  private final HttpsServer server;
  private final String fingerprint;
  private final int port;
  private final AtomicInteger calls = new AtomicInteger();
  private volatile String gateways = "";

  /// @param folder keeps the certificate, which is created if it is missing
  FakeGateway(Path folder, int port) throws IOException {
    var own = new SelfSignedCertificateStore(folder, () -> List.of("127.0.0.1"), Clock.system());
    var certificates = new ServerCertificates(Optional.empty(), own, own::key);
    this.fingerprint = certificates.fingerprint().text();
    this.server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    this.port = server.getAddress().getPort();
    server.setHttpsConfigurator(new HttpsConfigurator(certificates.context()));
    server.createContext("/", this::respond);
    server.start();
  }

  private void respond(HttpExchange exchange) throws IOException {
    calls.incrementAndGet();
    String json =
        switch (exchange.getRequestURI().getPath()) {
          case "/api/v1/me" -> "{\"name\": \"ada\", \"role\": \"user\"}";
          case "/api/v1/gateways" -> "{\"gateways\": [" + gateways + "]}";
          default -> "{\"buckets\": []}";
        };
    try (exchange) {
      exchange.sendResponseHeaders(200, json.length());
      exchange.getResponseBody().write(json.getBytes(UTF_8));
    }
  }

  /// Sets what this server reports as the gateways of its cluster.
  void list(FakeGateway... members) {
    gateways =
        Stream.of(members)
            .map(it ->
                "{\"url\": \"%s\", \"fingerprint\": \"%s\"}".formatted(it.url(), it.fingerprint))
            .collect(joining(","));
  }

  String url() {
    return "https://127.0.0.1:" + port;
  }

  int port() {
    return port;
  }

  String fingerprint() {
    return fingerprint;
  }

  int calls() {
    return calls.get();
  }

  void stop() {
    server.stop(0);
  }

  @Override
  public void close() {
    stop();
  }
}
