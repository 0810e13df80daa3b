package dev.millrace.s3;

import dev.millrace.base.Clock;
import dev.millrace.client.s3.S3Access;
import dev.millrace.http.HttpConfig;
import dev.millrace.http.HttpLimits;
import dev.millrace.http.HttpServer;
import dev.millrace.http.Proxies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// A node's S3 endpoint, running.
public final class S3Server implements AutoCloseable {
  /// Anonymous callers can send bodies too, so a body may not pause for long.
  private static final Duration BODY_IDLE = Duration.ofSeconds(60);

  private static final long BODY_BYTES_PER_SECOND = 100;

  /// How the endpoint is served.
  ///
  /// @param port 0 for any free one
  /// @param domains the host names under which `BUCKET.NAME` means a bucket, in lower case
  /// @param https absent for plain HTTP alone
  /// @param plainHttp whether requests without HTTPS are answered
  /// @param corsOrigins the patterns of the sites that may call a bucket without CORS rules
  public record Config(
      String bind,
      int port,
      List<String> domains,
      Optional<Supplier<SSLContext>> https,
      Proxies proxies,
      boolean plainHttp,
      List<String> corsOrigins) {
    public Config {
      domains = List.copyOf(domains);
      corsOrigins = List.copyOf(corsOrigins);
    }
  }

  /// What connects the endpoint to the monitoring of its node.
  ///
  /// @param health whether a probe passes
  /// @param answered gets the name of the operation and the status of each answer. Callers can't
  ///   choose the names
  public record Monitoring(Predicate<HealthProbe> health, ObjIntConsumer<String> answered) {}

  private final HttpServer server;

  private S3Server(HttpServer server) {
    this.server = server;
  }

  /// Binds and begins to answer.
  ///
  /// @throws dev.millrace.base.MillraceException UNAVAILABLE when the address cannot be bound
  public static S3Server start(Config config, S3Access access, Clock clock, Monitoring monitoring) {
    HttpLimits usual = HttpLimits.standard();
    var limits =
        new HttpLimits(
            usual.headerBytes(),
            usual.connections(),
            usual.connections(),
            usual.idle(),
            BODY_IDLE,
            BODY_BYTES_PER_SECOND,
            BODY_IDLE,
            usual.stop());
    var http =
        new HttpConfig(
            config.bind(),
            config.port(),
            true,
            Optional.empty(),
            Optional.empty(),
            config.https(),
            config.proxies(),
            limits);
    var handler = new S3Handler(config, access, clock, monitoring);
    return new S3Server(HttpServer.start(http, handler, handler::refusal, (_, _, _, _) -> {}));
  }

  /// See [HttpServer#listenOnNetwork].
  public void listenOnNetwork(boolean enabled) {
    server.listenOnNetwork(enabled);
  }

  /// The port that is bound.
  public int port() {
    return server.port();
  }

  /// Stops within two seconds; requests that are under way then fail.
  @Override
  public void close() {
    server.close();
  }
}
