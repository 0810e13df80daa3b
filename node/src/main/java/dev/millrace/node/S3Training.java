package dev.millrace.node;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.http.client.HttpConnection;
import dev.millrace.http.client.HttpReply;
import dev.millrace.s3client.protocol.RequestSigner;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Sends small S3 PUT and GET requests on many connections. It is part of [ClusterTraining], which
/// runs a typical workload at build time to train the JVM's startup cache.
final class S3Training {
  private static final int CONNECTIONS = 24;
  private static final Duration TIME = Duration.ofSeconds(15);
  private static final String BUCKET = "/objects";
  private static final byte[] NO_BODY = {};
  private static final List<byte[]> BODIES =
      List.of(new byte[(int) (4 * ByteUnits.KIB)], new byte[(int) (64 * ByteUnits.KIB)]);

  private final RequestSigner signer;
  private final long endNanos = Clock.system().nanoTime() + TIME.toNanos();

  S3Training(IssuedAccessKey key) {
    signer = new RequestSigner(key.accessKey(), key.secretKey(), Optional.empty(), "us-east-1");
  }

  /// Generates the load. Fails only if nothing at all was stored, because a busy machine may fail
  /// some requests.
  void run(List<URI> endpoints) {
    List<CompletableFuture<Integer>> connections =
        IntStream.range(0, CONNECTIONS)
            .mapToObj(number ->
                CompletableFuture.supplyAsync(
                    () ->
                        load(endpoints.get(number % endpoints.size()), BUCKET + "/" + number + "/"),
                    Thread::startVirtualThread))
            .toList();
    Check.that(
        connections.stream().mapToInt(CompletableFuture::join).sum() > 0, "no object was stored");
  }

  /// Stores and reads objects on one connection until the time is up, and returns how many
  /// succeeded.
  private int load(URI endpoint, String prefix) {
    try (var connections =
        new ConnectionPool(endpoint.getHost(), endpoint.getPort(), Optional.empty())) {
      var _ = request(connections, "PUT", BUCKET, NO_BODY);
      int stored = 0;
      do {
        if (request(connections, "PUT", prefix + stored, BODIES.get(stored % BODIES.size()))
            && request(connections, "GET", prefix + stored, NO_BODY)) {
          stored++;
        }
      } while (Clock.system().nanoTime() - endNanos < 0);
      return stored;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends one request, and returns whether it has succeeded.
  private boolean request(ConnectionPool connections, String method, String path, byte[] body)
      throws IOException {
    Map<String, String> headers =
        new HashMap<>(
            signer.sign(
                method, "localhost", path, "", Bytes.copyOf(body), Clock.system().currentMillis()));
    headers.put("Content-Length", Integer.toString(body.length));
    HttpConnection idle = connections.takeIdle(true);
    HttpConnection connection = idle == null ? connections.connect() : idle;
    connection.send(new Call(method, path, headers), "Host: localhost\r\n", body, body.length);
    HttpReply response = connection.receive(method);
    response.body().transferTo(OutputStream.nullOutputStream());
    if (response.failed()) {
      connections.discard(connection);
    } else {
      connections.giveBack(connection);
    }
    return !response.failed();
  }
}
