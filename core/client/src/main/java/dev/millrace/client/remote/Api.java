package dev.millrace.client.remote;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.AdminJson;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.api.SharedFile;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.http.client.HttpConnection;
import dev.millrace.http.client.HttpReply;
import dev.millrace.http.client.Target;
import dev.millrace.http.client.TlsChoice;
import dev.millrace.model.Endpoint;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Calls the node's API: sends, receives, and turns failures back into what they were at the node.
final class Api implements Dispatch {
  /// A job's 100,000 inputs take about 30 MB.
  private static final int ANSWER_BYTES = (int) (64 * ByteUnits.MIB);

  private static final int ERROR_BYTES = (int) (64 * ByteUnits.KIB);
  private static final byte[] NONE = {};

  private final ConnectionPool connections;
  private final String address;
  private final String common;
  private final String basePath;

  Api(Gateway gateway) {
    this(gateway.address(), gateway.socket(), gateway.tls(), Optional.of(gateway.token()));
  }

  Api(URI node, Optional<Path> socket, TlsChoice tls, Optional<BearerToken> token) {
    this.connections = connections(node, socket, tls);
    this.address = Endpoint.of(node).toString();
    String path = node.getRawPath();
    this.basePath = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    this.common =
        "Host: "
            + address
            + "\r\n"
            + token.map(own -> "Authorization: " + own.authorization() + "\r\n").orElse("");
  }

  static ConnectionPool connections(URI node, Optional<Path> socket, TlsChoice tls) {
    Endpoint endpoint = Endpoint.of(node);
    return new ConnectionPool(endpoint.host(), endpoint.port(), socket, tls);
  }

  /// Calls a node that knows its caller by the certificate of these connections.
  Api(String address, ConnectionPool connections) {
    this.address = address;
    this.basePath = "";
    this.connections = connections;
    this.common = "Host: " + address + "\r\n";
  }

  /// Starts a watchdog that lets calls fail when the node falls silent.
  Api watched(BooleanSupplier canFailOver) {
    Thread.ofVirtual()
        .name("watch-" + address)
        .start(new StallWatchdog(connections, basePath, common, canFailOver, Clock.system())::run);
    return this;
  }

  @Override
  public <T> T attempt(BooleanSupplier repeatable, Function<Api, T> call) {
    return call.apply(this);
  }

  @Override
  public boolean failsOver() {
    return false;
  }

  /// Lets the calls that are under way fail.
  void breakOff() {
    connections.breakAll();
  }

  /// No connection was made, so the call was not executed.
  static final class Unreached extends IOException {
    private static final long serialVersionUID = 1;

    Unreached(IOException cause) {
      super(cause);
    }
  }

  /// The cause of a failure when the node does not have the route.
  static final class NoRoute extends IOException {
    private static final long serialVersionUID = 1;
  }

  /// What to do with an answer whose status is a success.
  @FunctionalInterface
  interface Use<T> {
    T apply(HttpReply answer) throws IOException;
  }

  /// Sends a body piece by piece.
  @FunctionalInterface
  interface Upload {
    /// Sends the body, and stops early when [HttpConnection#answerWaits] is true.
    ///
    /// @return whether the whole body was sent
    boolean sendTo(HttpConnection connection) throws IOException;
  }

  @Override
  public JsonObject json(Call call) {
    return call(call, NONE, 0, Api::readJson);
  }

  @Override
  public JsonObject json(Call call, JsonObject body) {
    byte[] bytes = body.bytes();
    return json(call.with("Content-Type", ApiNames.JSON), bytes, bytes.length);
  }

  JsonObject json(Call call, byte[] body, int length) {
    return call(call.with("Content-Length", Integer.toString(length)), body, length, Api::readJson);
  }

  /// The target of a route directly below the root of the API.
  static Target path(String segment) {
    return Target.of(ApiNames.ROOT).segment(segment);
  }

  static JsonObject readJson(HttpReply answer) throws IOException {
    byte[] body = answer.body().readNBytes(ANSWER_BYTES);
    if (answer.body().read() >= 0) {
      throw new IOException("its response is longer than " + ANSWER_BYTES + " bytes");
    }
    return body.length == 0 ? new JsonObject() : JsonObject.parse(body);
  }

  <T> T call(Call call, Use<T> use) {
    return call(call, NONE, 0, use);
  }

  private <T> T call(Call call, byte[] body, int length, Use<T> use) {
    try (Reply reply = send(call, call, body, length)) {
      return use.apply(reply.answer());
    } catch (IOException e) {
      throw broken(e);
    }
  }

  /// Asks for the bytes of an object. A node on this machine waits for [Reply#name] before it sends
  /// them, unless it refuses.
  ///
  /// @param shared false to have them sent at once, also on this machine
  Reply download(Call call, boolean shared) {
    Call local =
        !shared || call.method().equals("HEAD")
            ? call
            : call.with("Transfer-Encoding", "chunked")
                .with(ApiNames.SHARED_FILE, ApiNames.NAMED_LATER);
    return send(call, local, NONE, 0);
  }

  /// @param local what is sent to a node on this machine
  private Reply send(Call call, Call local, byte[] body, int length) {
    HttpConnection reused = connections.takeIdle(call.repeatable());
    if (reused != null) {
      try {
        return new Reply(reused, reused.local() ? local : call, body, length).orFailure();
      } catch (IOException e) {
        if (reused.heard() || !call.repeatable()) {
          throw broken(e);
        }
      }
    }
    HttpConnection connection = connect();
    try {
      return new Reply(connection, connection.local() ? local : call, body, length).orFailure();
    } catch (IOException e) {
      throw broken(e);
    }
  }

  /// Sends a request that names a file to a node on this machine; the request's body stays open.
  /// The result is absent when there is no such node, or it refuses: then bytes have to be sent,
  /// and tell why.
  Optional<Reply> share(Call call) {
    if (!connections.maybeLocal()) {
      return Optional.empty();
    }
    HttpConnection connection = connect();
    if (!connection.local()) {
      connections.giveBack(connection);
      return Optional.empty();
    }
    try {
      Reply reply = new Reply(connection, call.with("Transfer-Encoding", "chunked"), NONE, 0);
      if (reply.answer().failed()) {
        reply.close();
        return Optional.empty();
      }
      return Optional.of(reply);
    } catch (IOException e) {
      throw broken(e);
    }
  }

  /// An answer, its body still to be read. Holds a connection until it is closed.
  final class Reply implements AutoCloseable {
    private static final int EARLY_HINTS = 103;

    private final HttpConnection connection;
    private final String method;

    /// Whether the request's body has not ended.
    private boolean open;

    private HttpReply answer;

    private Reply(HttpConnection connection, Call call, byte[] body, int length)
        throws IOException {
      this.connection = connection;
      this.method = call.method();
      this.open = call.headers().containsKey(ApiNames.SHARED_FILE);
      boolean received = false;
      try {
        connection.send(call.under(basePath), common, body, length);
        answer = receive();
        received = true;
      } finally {
        if (!received) {
          connections.discard(connection);
        }
      }
    }

    private HttpReply receive() throws IOException {
      HttpReply next = connection.receive(method);
      while (next.status() < 200 && !(open && next.status() == EARLY_HINTS)) {
        next = connection.receive(method);
      }
      return next;
    }

    /// Returns this reply, or throws the failure that it reports.
    private Reply orFailure() throws IOException {
      if (answer.failed()) {
        try (Reply _ = this) {
          throw failure(answer);
        }
      }
      return this;
    }

    HttpReply answer() {
      return answer;
    }

    /// Whether the node waits for [#name], and has told no more than the version yet.
    boolean waits() {
      return open;
    }

    /// Names the file that the node may write the bytes to. It sends them when there is none, or
    /// when it can't.
    void name(Optional<SharedFile> file) throws IOException {
      if (file.isPresent()) {
        byte[] field = file.get().field().getBytes(US_ASCII);
        connection.sendChunk(ByteBuffer.wrap(field));
      }
      endBody();
      answer = receive();
      if (answer.failed()) {
        throw failure(answer);
      }
    }

    /// Ends the request's body.
    void endBody() throws IOException {
      connection.endChunks();
      open = false;
    }

    @Override
    public void close() {
      release(connection, !open && answer.keepsConnection());
    }
  }

  /// Makes a call whose body is streamed, on a connection of its own.
  ///
  /// @param upload called once the node said that it wants the body
  <T> T upload(Call call, Upload upload, Use<T> use) {
    HttpConnection connection = connect();
    boolean reusable = false;
    try {
      connection.send(
          call.under(basePath).with("Transfer-Encoding", "chunked").with("Expect", "100-continue"),
          common,
          NONE,
          0);
      HttpReply answer = connection.receive(call.method());
      boolean whole = false;
      if (answer.status() == 100) {
        whole = uploadBody(connection, upload);
        answer = connection.receive(call.method());
      }
      if (answer.failed()) {
        throw failure(answer);
      }
      T result = use.apply(answer);
      reusable = whole && answer.keepsConnection();
      return result;
    } catch (IOException e) {
      throw broken(e);
    } finally {
      release(connection, reusable);
    }
  }

  /// When a node fails while it receives a body, it answers and closes the connection. Sending then
  /// fails, but the answer with the reason can still be read.
  private static boolean uploadBody(HttpConnection connection, Upload upload) throws IOException {
    try {
      return upload.sendTo(connection);
    } catch (IOException e) {
      if (connection.answerWaits()) {
        return false;
      }
      throw e;
    }
  }

  private MillraceException failure(HttpReply answer) throws IOException {
    byte[] body = answer.body().readNBytes(ERROR_BYTES);
    MillraceException failure;
    try {
      failure = AdminJson.error(JsonObject.parse(body));
    } catch (MillraceException e) {
      // This is no failure of Millrace: something else listens there, or stands between.
      return new MillraceException(
          ErrorCode.UNAVAILABLE,
          "node %s: it returned status %s and doesn't appear to be a Millrace server: check the address"
              .formatted(address, answer.status()),
          e);
    }

    // Every release answers an unknown route so. Whatever else is not found has a code of its own.
    return answer.status() == HttpURLConnection.HTTP_NOT_FOUND
            && failure.code() == ErrorCode.INVALID_ARGUMENT
        ? new MillraceException(failure.code(), String.valueOf(failure.getMessage()), new NoRoute())
        : failure;
  }

  private HttpConnection connect() {
    try {
      return connections.connect();
    } catch (IOException e) {
      throw unreached(address, e);
    }
  }

  /// The failure for a connection that was not made.
  static MillraceException unreached(String address, IOException e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof MillraceException refusal) {
        // Nothing was sent to a server whose certificate was refused, so another may get the call.
        return refusal.code() == ErrorCode.ACCESS_DENIED
            ? new MillraceException(
                refusal.code(), String.valueOf(refusal.getMessage()), new Unreached(e))
            : refusal;
      }
    }
    String why =
        answeredInClear(e)
            ? "it does not support HTTPS: check the address, or upgrade the node (see docs/https.md)"
            : "cannot be reached: %s: start it with 'millrace up', or check the address"
                .formatted(e instanceof UnknownHostException ? "no such host" : reason(e));
    return new MillraceException(
        ErrorCode.UNAVAILABLE, "node " + address + ": " + why, new Unreached(e));
  }

  /// Whether a server answered a handshake with something other than TLS.
  static boolean answeredInClear(IOException e) {
    return e instanceof SSLException
        // house: the JDK has no type for this, and does not translate it
        && String.valueOf(e.getMessage()).contains("unrecognized SSL message");
  }

  private void release(HttpConnection connection, boolean reusable) {
    if (reusable) {
      connections.giveBack(connection);
    } else {
      connections.discard(connection);
    }
  }

  MillraceException broken(IOException e) {
    if (connections.closed()) {
      return new MillraceException(
          ErrorCode.INTERRUPTED, "client: it was closed during a call: open another one", e);
    }
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        "node %s: the connection was lost: %s: check that the node is running and whether the operation completed, then try again"
            .formatted(address, reason(e)),
        e);
  }

  private static String reason(@Nullable IOException e) {
    if (e instanceof ClosedChannelException) {
      return "it is not responding";
    }
    return e == null || e.getMessage() == null ? String.valueOf(e) : e.getMessage();
  }

  @Override
  public void close() {
    connections.close();
  }
}
