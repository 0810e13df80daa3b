package dev.millrace.net.peer;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.http.client.ConnectionTimeout;
import dev.millrace.http.client.HttpConnection;
import dev.millrace.http.client.HttpReply;
import dev.millrace.model.cluster.Member;
import dev.millrace.wire.catalog.CallCodec;
import dev.millrace.wire.message.Failure;
import dev.millrace.wire.peer.BatchCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/// A single remote procedure call to a cluster member's data port. Not thread-safe.
///
/// The call uses an idle pooled connection if there is one. The member may have closed that
/// connection, so if it fails before any response arrives, the call is resent on a new one. A new
/// connection asks to upgrade from HTTP to a lighter RPC framing, and falls back to POST requests.
///
/// If the member can't be reached or doesn't respond, the call throws a `MillraceException` whose
/// cause is an `IOException`.
final class HttpCall {
  private static final String HOST = "Host: millrace\r\n";

  private final Member member;
  private final String path;
  private final byte[] request;

  /// The deadline for the whole call, including any resending.
  private final long endNanos;

  /// Whether the call may be resent on a new connection. A batch of calls may not be. If the
  /// response to the resent batch rejected one of its calls, the caller would conclude that the
  /// call wasn't executed, although the first attempt may have executed it.
  private final boolean repeatable;

  /// Whether any attempt has begun to send the request. If so, the member may have executed the
  /// call, and a missing response is reported as TIMEOUT instead of UNAVAILABLE.
  private boolean sent;

  HttpCall(Member member, String path, byte[] request, Duration within) {
    this.member = member;
    this.path = path;
    this.request = request;
    this.repeatable = !BatchCalls.isBatch(path);
    this.endNanos = Clock.system().nanoTime() + within.toNanos();
  }

  /// Makes the call, and fails as [Peers#call] does.
  byte[] over(ConnectionPool connections) {
    try {
      // Always pass `true`, even for a batch. It makes the pool also hand out a connection that has
      // been idle for longer, which the member is more likely to have closed.
      HttpConnection idle = connections.takeIdle(true);
      if (idle != null) {
        try {
          return exchange(connections, idle);
        } catch (IOException e) {
          if (!repeatable || idle.hasReceivedBytes() || !timeLeft().isPositive()) {
            throw e;
          }
          // The member may have closed the connection while it was idle, so try a new one.
        }
      }
      return exchange(connections, connect(connections));
    } catch (IOException e) {
      throw noResponseError(e);
    } catch (MillraceException e) {
      // INTERRUPTED doesn't always mean that this thread was interrupted. It is also reported if
      // the member is stopping, or if its connection pool was replaced. Treat that as no response.
      if (e.code() == ErrorCode.INTERRUPTED) {
        throw noResponseError(new IOException("it is stopping or has started again", e));
      }
      throw e;
    }
  }

  private HttpConnection connect(ConnectionPool connections) throws IOException {
    HttpConnection connection = connections.connect(timeLeft());
    try (var _ = connection.startTimeout(timeLeft())) {
      connection.requestCallUpgrade(DataPort.CALLS, HOST);
      return connection;
    } catch (IOException | RuntimeException e) {
      connections.discard(connection);
      throw e;
    }
  }

  /// Sends the call as an ordinary HTTP request, because the member has refused the upgrade.
  private HttpReply post(HttpConnection connection) throws IOException {
    var length = Map.of("Content-Length", Integer.toString(request.length));
    connection.send(new Call("POST", DataPort.CALLS + path, length), HOST, request, request.length);
    return connection.receive("POST");
  }

  private Duration timeLeft() {
    return Duration.ofNanos(Math.max(0, endNanos - Clock.system().nanoTime()));
  }

  /// Makes one attempt: sends the request, and returns the response's body or throws the error that
  /// it contains. The connection goes back to the pool if it can be reused.
  private byte[] exchange(ConnectionPool connections, HttpConnection connection)
      throws IOException {
    boolean sentBefore = sent;
    boolean reusable = false;
    ConnectionTimeout limit = connection.startTimeout(timeLeft());
    try {
      sent = true;
      HttpReply response =
          connection.upgraded() ? connection.call(path, request) : post(connection);
      byte[] body = response.body().readNBytes(CallCodec.RESPONSE_BYTES);
      if (response.body().read() >= 0) {
        throw new IOException("its response is too long");
      }
      reusable = response.keepsConnection();
      if (!response.failed()) {
        return body;
      }
      MillraceException failure = Failure.read(body);
      if (sentBefore && failure.code().kind() != ErrorCode.Kind.USER) {
        // The request was sent twice. A `USER` error rejects the request itself, but any other
        // describes only the second attempt. The first may have been executed, so report TIMEOUT.
        throw new MillraceException(
            ErrorCode.TIMEOUT, String.valueOf(failure.getMessage()), failure);
      }
      throw failure;
    } finally {
      limit.close();
      if (reusable && !limit.expired()) {
        connections.giveBack(connection);
      } else {
        connections.discard(connection);
      }
    }
  }

  private MillraceException noResponseError(IOException cause) {
    String what = "node " + member.id().brief() + " at " + member.addresses().data();
    if (Thread.currentThread().isInterrupted()) {
      return new MillraceException(
          ErrorCode.INTERRUPTED, what + ": interrupted while waiting for it: try again", cause);
    }
    String why = timeLeft().isPositive() ? cause.getMessage() : "timed out";
    return new MillraceException(
        sent ? ErrorCode.TIMEOUT : ErrorCode.UNAVAILABLE,
        what + ": it is not responding (" + why + "): see 'millrace nodes'",
        cause);
  }
}
