package dev.millrace.console.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.live.OpenStreams.Permit;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Tells open console pages when their data has changed, through server-sent events at `/events`.
/// The events carry only a digest (hash) for each topic, namely the job list and the store's state,
/// and not the data itself. One stream can therefore serve all of a browser's tabs, and each tab
/// fetches its own data when a digest changes. `stream.js` is the client.
///
/// | event | when |
/// |---|---|
/// | `digests` | at the start, and after a change |
/// | `ping` | after an idle period, so that both sides notice a broken connection |
/// | `ended` | the session has ended. This is the last event |
public final class EventStream {
  /// How often the session and the digests are checked. Authentication results are cached for a
  /// second, so a stream outlives its session by at most 1.4 s.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Type", "text/event-stream",
          "Cache-Control", "no-store",
          // Otherwise nginx would buffer the events.
          "X-Accel-Buffering", "no");

  private EventStream() {}

  public static void addTo(Routes routes, LiveData data) {
    OpenStreams streams = new OpenStreams();
    routes.get(
        "/events",
        request -> {
          Permit permit = streams.admit(request.caller().id());
          try {
            request
                .exchange()
                .respond(
                    200, HEADERS, OptionalLong.empty(), out -> run(request, data, permit, out));
          } finally {
            streams.release(permit);
          }
        });
  }

  private static void run(ConsoleRequest request, LiveData data, Permit permit, OutputStream out)
      throws IOException {
    String sentDigests = "";
    send(out, "ping", "{}");
    long sentNanos = request.clock().nanoTime();
    try {
      // Poll until the server stops, or until `permit.replaced()` is released. That happens when
      // the account opens too many streams, and a new one replaces this one.
      do {
        request.authenticate();
        String digests = data.digests(request).orElse(sentDigests);
        long nowNanos = request.clock().nanoTime();
        if (!digests.equals(sentDigests)) {
          send(out, "digests", digests);
          sentDigests = digests;
          sentNanos = nowNanos;
        } else if (nowNanos - sentNanos >= PING_INTERVAL.toNanos()) {
          send(out, "ping", "{}");
          sentNanos = nowNanos;
        }
      } while (!permit.replaced().await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
          && !request.exchange().stopping());
    } catch (MillraceException e) {
      // Report `ended` only if the session is no longer valid. After any other failure the stream
      // just closes, and the browser opens a new one.
      if (e.code() == ErrorCode.UNAUTHENTICATED) {
        send(out, "ended", "{}");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void send(OutputStream out, String event, String data) throws IOException {
    out.write(("event: " + event + "\ndata: " + data + "\n\n").getBytes(UTF_8));
    out.flush();
  }
}
