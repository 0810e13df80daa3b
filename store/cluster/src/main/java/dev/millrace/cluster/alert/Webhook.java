package dev.millrace.cluster.alert;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.millrace.base.Bytes;
import dev.millrace.base.MillraceException;
import dev.millrace.http.client.OutsideClient;
import dev.millrace.http.client.ProxyChoice;
import dev.millrace.http.client.RetryPolicy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Posts notices as JSON. The field `text` is what chat servers show. Redirects are not followed.
/// Each notice is posted once, because [AlertDuty] repeats one that has failed.
///
/// @param address may contain a secret, so no message has it
/// @param variables the environment, which may name a proxy
public record Webhook(URI address, Function<String, Optional<String>> variables)
    implements AlertChannel {
  private static final Duration SILENCE = Duration.ofSeconds(10);

  /// Obeys the environment of this process.
  public Webhook(URI address) {
    this(address, name -> Optional.ofNullable(System.getenv(name)));
  }

  @Override
  public String name() {
    return "webhook";
  }

  @Override
  public void send(Notice notice) throws IOException {
    var request =
        new OutsideClient.Request(
            "POST", address, Map.of("Content-Type", "application/json"), Optional.of(json(notice)));
    OutsideClient.Reply reply = client().send(() -> request, SILENCE, RetryPolicy.NEVER);
    reply.body().close();
    if (!reply.success()) {
      throw new IOException("it answered with status " + reply.status());
    }
  }

  /// A proxy that can't be used fails the notice, and not the start of the node.
  private OutsideClient client() throws IOException {
    try {
      return new OutsideClient(ProxyChoice.forRequests(address, variables), Optional.empty());
    } catch (MillraceException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Bytes json(Notice notice) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = new JsonFactory().createGenerator(bytes)) {
      json.writeStartObject();
      json.writeStringField("alert", notice.key());
      json.writeStringField("state", notice.begun() ? "firing" : "resolved");
      json.writeStringField("text", notice.line());
      json.writeEndObject();
    }
    return Bytes.copyOf(bytes.toByteArray());
  }

  @Override
  public String toString() {
    return name();
  }
}
