package dev.millrace.http.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Url;
import dev.millrace.http.TextSocket;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.http.tls.ServerTrust;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The client side of a WebSocket that carries text messages, built on the JDK's HTTP client. It
/// receives the JDK's callbacks, assembles each message from its parts, and passes it to a
/// `TextSocket.Listener`. Each `request(1)` asks the JDK for the next part.
public final class ClientSocket implements WebSocket.Listener, TextSocket {
  /// How to reach a server.
  ///
  /// @param url an `http` or `https` URL
  /// @param fingerprint the fingerprint of a certificate to accept even if no trusted authority has
  ///   issued it
  /// @param proxy an HTTP proxy to tunnel through
  public record Address(
      URI url, Optional<Fingerprint> fingerprint, Optional<InetSocketAddress> proxy) {}

  private final HttpClient client;
  private final int limitChars;
  private final TextSocket.Listener listener;
  private final StringBuilder message = new StringBuilder();
  private volatile @Nullable WebSocket socket;

  private ClientSocket(HttpClient client, int limitChars, TextSocket.Listener listener) {
    this.client = client;
    this.limitChars = limitChars;
    this.listener = listener;
  }

  /// Starts connecting. The future fails with a `MillraceException`: UNAUTHENTICATED if the token
  /// is rejected, CONFIGURATION for a wrong certificate or address, and otherwise UNAVAILABLE.
  ///
  /// @param limitChars the maximum length of an incoming message. After a longer one, the listener
  ///   is told that the connection has closed, and nothing more is received
  public static CompletableFuture<TextSocket> open(
      Address address, String token, int limitChars, TextSocket.Listener listener) {
    Url url = Url.of(address.url());
    // The JDK's client rejects non-standard host names, such as those with `_`, so such a name is
    // replaced with its IP address below. A certificate for that address proves nothing about the
    // name, so in that case only the pinned fingerprint is trusted, and no certificate authority.
    boolean hasStandardHost = url.hasStandardHost();
    var externalClient =
        new ExternalHttpClient(
            address.proxy(),
            Optional.of(
                ServerTrust.pinned(address.fingerprint(), /* authorities= */ hasStandardHost)));
    String server = address.url().getAuthority() + externalClient.proxyDescription();
    try {
      url = hasStandardHost ? url : url.withResolvedAddress();
    } catch (UnknownHostException e) {
      return CompletableFuture.failedFuture(connectError(server, e));
    }
    HttpClient client = externalClient.forWebSocket();
    var clientSocket = new ClientSocket(client, limitChars, listener);
    return client
        .newWebSocketBuilder()
        .connectTimeout(ExternalHttpClient.CONNECT_TIMEOUT)
        .header("Authorization", "Bearer " + token)
        .buildAsync(URI.create(url.origin().replaceFirst("^http", "ws") + url.rest()), clientSocket)
        .handle((opened, failure) -> {
          if (failure != null) {
            client.shutdownNow();
            throw connectError(server, failure);
          }
          clientSocket.socket = opened;
          return clientSocket;
        });
  }

  private static MillraceException connectError(String server, Throwable failure) {
    String what = "gateway " + server + ": ";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return new MillraceException(
            ErrorCode.CONFIGURATION,
            "%s%s: confirm the fingerprint with the server's administrator, then pass it with --fingerprint"
                .formatted(what, cause.getMessage()),
            failure);
      }
      if (cause instanceof WebSocketHandshakeException refused) {
        int status = refused.getResponse().statusCode();
        // Apart from 401, a 4xx status suggests a wrong address.
        ErrorCode other = status / 100 == 4 ? ErrorCode.CONFIGURATION : ErrorCode.UNAVAILABLE;
        return status == 401
            ? new MillraceException(
                ErrorCode.UNAUTHENTICATED,
                what + "it doesn't recognise the token: ask its administrator for a new one",
                failure)
            : new MillraceException(
                other, what + "it returned status " + status + ": check the address", failure);
      }
    }
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        what + "it can't be reached: check the address and the network",
        failure);
  }

  @Override
  public void onOpen(WebSocket opened) {
    socket = opened;
    listener.opened(this);
    opened.request(1);
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
    if (part.length() > limitChars - message.length()) {
      listener.closed("a message is too large");
      return null;
    }
    message.append(part.toString()); // Faster than appending a buffer, which goes char by char.
    if (last) {
      listener.received(message.toString());
      message.setLength(0);
    }
    from.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    listener.closed("the connection has ended");
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable error) {
    listener.closed("the connection has broken");
  }

  @Override
  public CompletableFuture<?> send(String text) {
    return Objects.requireNonNull(socket).sendText(text, /* last= */ true);
  }

  @Override
  public void abort() {
    Objects.requireNonNull(socket).abort();
    client.shutdownNow();
  }
}
