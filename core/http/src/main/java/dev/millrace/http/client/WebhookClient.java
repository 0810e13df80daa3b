package dev.millrace.http.client;

import dev.millrace.base.Bytes;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Url;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Posts to a webhook, once. Redirects are not followed. Thread-safe.
public final class WebhookClient {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private WebhookClient() {}

  /// Parses an HTTP or HTTPS URL without user information. Returns empty for any other text.
  public static Optional<URI> parse(String text) {
    return Url.parse(text).flatMap(Url::uri);
  }

  /// Posts a body, and throws unless the receiver responds with a 2xx status.
  ///
  /// @param url may contain a secret, so error messages include only its host
  /// @param variables the environment, which may specify a proxy
  public static void post(
      URI url,
      Map<String, String> headers,
      Bytes body,
      Function<String, Optional<String>> variables)
      throws IOException {
    var request = new ExternalHttpClient.Request("POST", url, headers, Optional.of(body));
    ExternalHttpClient.Reply reply;
    try {
      reply =
          new ExternalHttpClient(ProxyChoice.forRequests(url, variables), Optional.empty())
              .send(request, IDLE_TIMEOUT);
    } catch (MillraceException e) {
      throw new IOException(e.getMessage(), e);
    } catch (UnknownHostException e) {
      throw new IOException("unknown host " + e.getMessage(), e);
    }
    reply.body().close();
    if (!reply.success()) {
      throw new IOException("it returned status " + reply.status());
    }
  }
}
