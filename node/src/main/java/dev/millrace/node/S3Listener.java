package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.http.tls.ServerCertificates;
import dev.millrace.s3.S3Server;
import dev.millrace.service.Service;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's running S3 endpoint, at the address of its API and with the same certificates.
final class S3Listener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(S3Listener.class);

  private final S3Server server;
  private final URI url;
  private final int usualPort;
  private final boolean moved;

  /// @param usualPort tried first when `s3.port` is not set
  /// @throws MillraceException UNAVAILABLE when `s3.port` is set and can't be bound
  S3Listener(
      ApiListener.Place place, ServerCertificates certificates, Service service, int usualPort) {
    this.usualPort = usualPort;
    OptionalInt port = place.web().s3().port();
    S3Server started;
    try {
      started = start(place, port.orElse(usualPort), certificates, service);
    } catch (MillraceException e) {
      if (port.isPresent()) {
        throw new MillraceException(e.code(), "s3.port: " + e.getMessage(), e);
      }
      started = start(place, 0, certificates, service);
    }
    this.server = started;
    this.moved = port.isEmpty() && server.port() != usualPort;
    this.url = place.web().s3Url(place.advertised(), server.port());
    service.s3IsAt(url);
    LOG.info("event=s3-up endpoint={} usual-port-taken={}", url, moved);
  }

  private static S3Server start(
      ApiListener.Place place, int port, ServerCertificates certificates, Service service) {
    var site = place.web().site();
    List<String> domains =
        Stream.of(
                site.names().stream(),
                place.web().s3().url().map(URI::getHost).stream(),
                Stream.of("localhost"))
            .flatMap(names -> names)
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
    return S3Server.start(
        new S3Server.Config(
            place.bind(),
            port,
            domains,
            Optional.of(certificates::context),
            site.proxies(),
            site.plainHttp()),
        service.s3(),
        Clock.system());
  }

  /// A line for the person who started the node.
  String describe() {
    return "S3 is at "
        + url
        + (moved ? ", because port " + usualPort + " is taken; set s3.port to keep one port" : "")
        + "; 'millrace users key NAME' makes an access key";
  }

  @Override
  public void close() {
    server.close();
  }
}
