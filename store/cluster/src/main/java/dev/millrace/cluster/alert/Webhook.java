package dev.millrace.cluster.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.http.client.WebhookClient;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.function.Function;

/// Posts notices to a chat service. It follows no redirects, and doesn't retry, because
/// [AlertNotifier] resends a failed notice.
///
/// The address isn't restricted, because chat servers are often on the local network, and only
/// administrators can set it.
///
/// @param address the webhook's URL. It may contain a secret, so it never appears in messages
/// @param variables the environment variables, which may configure a proxy
public record Webhook(
    URI address, WebhookFormat format, Function<String, Optional<String>> variables)
    implements AlertChannel {

  @Override
  public String name() {
    return "webhook";
  }

  @Override
  public void send(Notice notice) throws IOException {
    WebhookClient.post(
        address,
        format.headers(notice),
        Bytes.copyOf(format.body(notice).getBytes(UTF_8)),
        variables);
  }

  @Override
  public String toString() {
    return name();
  }
}
