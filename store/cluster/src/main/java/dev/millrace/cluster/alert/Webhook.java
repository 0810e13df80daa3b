package dev.millrace.cluster.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;

/// Posts notices as JSON. The field `text` is what chat servers show. Redirects are not followed.
///
/// @param address may contain a secret, so no message has it
public record Webhook(URI address) implements AlertChannel {
  private static final int DEADLINE_MILLIS = 10_000;

  @Override
  public String name() {
    return "webhook";
  }

  @Override
  public void send(Notice notice) throws IOException {
    String json =
        "{\"alert\":%s,\"state\":\"%s\",\"text\":%s}"
            .formatted(
                quoted(notice.key()),
                notice.begun() ? "firing" : "resolved",
                quoted(notice.line()));
    HttpURLConnection call = (HttpURLConnection) address.toURL().openConnection();
    try {
      call.setConnectTimeout(DEADLINE_MILLIS);
      call.setReadTimeout(DEADLINE_MILLIS);
      call.setInstanceFollowRedirects(false);
      call.setRequestProperty("Content-Type", "application/json");
      call.setDoOutput(true);
      try (OutputStream body = call.getOutputStream()) {
        body.write(json.getBytes(UTF_8));
      }
      if (call.getResponseCode() / 100 != 2) {
        throw new IOException("it answered with status " + call.getResponseCode());
      }
    } finally {
      call.disconnect();
    }
  }

  private static String quoted(String printable) {
    return '"' + printable.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  @Override
  public String toString() {
    return name();
  }
}
