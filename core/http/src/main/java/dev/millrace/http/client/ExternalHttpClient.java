package dev.millrace.http.client;

import dev.millrace.base.Bytes;
import dev.millrace.base.Url;
import dev.millrace.http.tls.ServerTrust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;

/// The HTTP client for a server outside the cluster, such as an S3 server, a webhook or an OpenID
/// provider. A volunteer PC also uses it to connect to a gateway. It doesn't follow redirects.
/// Thread-safe.
public final class ExternalHttpClient {
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /// The body of an error response is truncated to this size.
  private static final int MAX_ERROR_BODY_BYTES = 64 << 10;

  /// Accepts a certificate that lists exactly the requested host name. It is used for nonstandard
  /// names, such as those containing `_`, which the JDK's own check always rejects. The JDK still
  /// verifies the certificate chain.
  private static final HostnameVerifier SAME_NAME = ExternalHttpClient::certificateListsHost;

  /// The type of a DNS name among the alternative names of a certificate (RFC 5280).
  private static final Integer DNS_NAME = 2;

  public record Request(
      String method, URI url, Map<String, String> headers, Optional<Bytes> body) {}

  /// A server's response.
  ///
  /// @param headers with names in lower case; each character of a value is one byte
  /// @param body must be closed if the status is 2xx. The body of any other response is already in
  ///   memory
  public record Reply(int status, Map<String, String> headers, InputStream body) {
    public boolean success() {
      return status / 100 == 2;
    }
  }

  private final Optional<InetSocketAddress> proxy;
  private final Optional<SSLContext> trust;

  /// The socket factory of `trust`. It is created once, because the JDK reuses a connection only
  /// for requests with the same factory instance.
  private final Optional<SSLSocketFactory> sockets;

  /// Holds the socket factory that trusts the standard authorities. This class is initialized
  /// lazily, on the first HTTPS request that needs it.
  private static final class Standard {
    static final SSLSocketFactory SOCKETS = ServerTrust.standard().getSocketFactory();
  }

  /// Creates a client without connecting.
  ///
  /// @param proxy the proxy from [ProxyChoice]. Requests are tunnelled, so the proxy doesn't see
  ///   them
  /// @param trust a context from [ServerTrust], or empty to use the standard authorities
  public ExternalHttpClient(Optional<InetSocketAddress> proxy, Optional<SSLContext> trust) {
    this.proxy = proxy;
    this.trust = trust;
    this.sockets = trust.map(SSLContext::getSocketFactory);
  }

  /// A phrase that names the proxy in an error message, such as ` through the proxy gate:3128`. It
  /// is empty if there is no proxy.
  public String proxyDescription() {
    return proxy
        .map(it -> " through the proxy " + it.getHostString() + ":" + it.getPort())
        .orElse("");
  }

  /// Sends a request once.
  ///
  /// @param readTimeout the timeout for each read, including reads of the body
  public Reply send(Request request, Duration readTimeout) throws IOException {
    // Use `HttpURLConnection`, because the JDK's `HttpClient` has no timeout for reading a body.
    URL url = request.url.toURL();
    var connection =
        (HttpURLConnection)
            (proxy.isPresent()
                ? url.openConnection(new Proxy(Proxy.Type.HTTP, proxy.get()))
                : url.openConnection());
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(sockets.orElseGet(() -> Standard.SOCKETS));
      if (!Url.of(request.url).hasStandardHost()) {
        secure.setHostnameVerifier(SAME_NAME);
      }
    }
    connection.setRequestMethod(request.method);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
    connection.setReadTimeout((int) readTimeout.toMillis());
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Accept-Encoding", "identity");
    request.headers.forEach(connection::setRequestProperty);
    try {
      if (request.body.isPresent()) {
        connection.setDoOutput(true);
        if (request.method.equals("PUT")) {
          // The JDK would otherwise keep another copy of the body.
          connection.setFixedLengthStreamingMode(request.body.get().length());
        }
        try (OutputStream body = connection.getOutputStream()) {
          request.body.get().stream().transferTo(body);
        }
      }
      return reply(connection);
    } catch (IOException e) {
      connection.disconnect();
      throw e;
    }
  }

  private static boolean certificateListsHost(String host, SSLSession session) {
    try {
      // Each alternative name is a list of two items: its type and its value.
      var names = ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .anyMatch(
                  it -> DNS_NAME.equals(it.get(0)) && host.equalsIgnoreCase((String) it.get(1)));
    } catch (SSLPeerUnverifiedException | CertificateParsingException _) {
      return false;
    }
  }

  private static Reply reply(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    Map<String, String> headers = new HashMap<>();
    connection
        .getHeaderFields()
        .forEach((name, values) -> {
          // The entry with a null name is the status line.
          if (name != null) {
            headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values));
          }
        });
    if (status / 100 == 2) {
      return new Reply(status, headers, connection.getInputStream());
    }
    // The JDK provides the error stream only for a status of 400 or above.
    boolean redirect = status / 100 == 3;
    try (InputStream error = redirect ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] body = error == null ? new byte[0] : error.readNBytes(MAX_ERROR_BODY_BYTES);
      return new Reply(status, headers, new ByteArrayInputStream(body));
    }
  }

  /// Creates a JDK `HttpClient` for a WebSocket, with the same proxy and trusted certificates. The
  /// caller must shut it down.
  HttpClient forWebSocket() {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .proxy(proxy.map(ProxySelector::of).orElse(HttpClient.Builder.NO_PROXY));
    return builder.sslContext(trust.orElseGet(ServerTrust::standard)).build();
  }
}
