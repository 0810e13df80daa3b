package dev.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.websocket.core.CloseStatus;
import org.eclipse.jetty.websocket.core.CoreSession;
import org.eclipse.jetty.websocket.core.Frame;
import org.eclipse.jetty.websocket.core.FrameHandler;
import org.eclipse.jetty.websocket.core.OpCode;
import org.eclipse.jetty.websocket.core.WebSocketComponents;
import org.eclipse.jetty.websocket.core.exception.MessageTooLargeException;
import org.eclipse.jetty.websocket.core.exception.WebSocketException;
import org.eclipse.jetty.websocket.core.server.Handshaker;
import org.eclipse.jetty.websocket.core.server.WebSocketNegotiator;
import org.jspecify.annotations.Nullable;

/// The server side of a WebSocket. It doesn't offer compression, so a message is never larger than
/// its size on the wire. Jetty delivers one frame for each call of `demand()`, so nothing more is
/// read until the previous frame has been handled.
final class JettySocket implements FrameHandler, TextSocket {
  private static final int READ_BYTES = (int) (32 * ByteUnits.KIB);

  private final int limitBytes;
  private final TextSocket.Listener listener;

  /// The frames received so far of the current message, which may be split into several.
  private ByteArrayOutputStream message = new ByteArrayOutputStream();

  private boolean isTextMessage;
  private volatile @Nullable CoreSession session;

  private JettySocket(int limitBytes, TextSocket.Listener listener) {
    this.limitBytes = limitBytes;
    this.listener = listener;
  }

  /// Responds to the WebSocket handshake. The socket opens once the request has ended.
  ///
  /// @param limitBytes the maximum size of an incoming message
  static void accept(
      Request request,
      org.eclipse.jetty.server.Response response,
      int limitBytes,
      TextSocket.Listener listener) {
    var shared = request.getComponents();
    // Share the HTTP server's buffers and threads. Each null selects Jetty's default component.
    var components =
        new WebSocketComponents(
            null, null, shared.getByteBufferPool(), null, null, shared.getExecutor());
    WebSocketNegotiator negotiator =
        (_, reply, _) -> {
          // Decline all extensions, including compression.
          reply.setExtensions(List.of());
          return new JettySocket(limitBytes, listener);
        };
    try (Blocker.Callback sent = Blocker.callback()) {
      if (!Handshaker.newInstance()
          .upgradeRequest(
              negotiator,
              request,
              response,
              sent,
              components,
              it -> it.setInputBufferSize(READ_BYTES))) {
        // Jetty sent no response, so it won't complete the callback. Do that before it is closed.
        sent.succeeded();
        throw notAHandshake(null);
      }
      sent.block();
    } catch (IOException | WebSocketException | IllegalArgumentException e) {
      throw notAHandshake(e);
    }
  }

  private static MillraceException notAHandshake(@Nullable Throwable cause) {
    return MillraceException.invalid(
        "request: not a WebSocket handshake: configure your proxy to forward the Upgrade and Connection headers",
        cause);
  }

  private CoreSession session() {
    return Objects.requireNonNull(session);
  }

  @Override
  public void onOpen(CoreSession opened, Callback callback) {
    session = opened;
    listener.opened(this);
    callback.succeeded();
    opened.demand();
  }

  @Override
  public void onFrame(Frame frame, Callback callback) {
    if (frame.getOpCode() == OpCode.PING) {
      // Read nothing more until the pong has been sent, so that pongs can't pile up.
      Frame pong = new Frame(OpCode.PONG).setPayload(BufferUtil.copy(frame.getPayload()));
      callback.succeeded();
      session().sendFrame(pong, Callback.from(session()::demand, _ -> abort()), /* batch= */ false);
      return;
    }
    if (frame.isDataFrame()) {
      if (frame.getPayloadLength() > limitBytes - message.size()) {
        String why = "a message has more than " + limitBytes + " bytes";
        listener.closed(why);
        callback.failed(new MessageTooLargeException(why));
        return;
      }
      collect(frame);
    }
    callback.succeeded();
    if (frame.getOpCode() != OpCode.CLOSE) {
      session().demand();
    }
  }

  /// Adds a data frame to the current message. Only the first frame says whether the message is
  /// text, and the last one has the FIN flag. A binary message is delivered as an empty string.
  private void collect(Frame frame) {
    if (frame.getOpCode() != OpCode.CONTINUATION) {
      isTextMessage = frame.getOpCode() == OpCode.TEXT;
    }
    if (frame.hasPayload()) {
      message.writeBytes(BufferUtil.toArray(frame.getPayload()));
    }
    if (frame.isFin()) {
      String text = isTextMessage ? message.toString(UTF_8) : "";
      message = new ByteArrayOutputStream();
      listener.received(text);
    }
  }

  @Override
  public void onError(Throwable cause, Callback callback) {
    callback.succeeded(); // onClosed follows.
  }

  @Override
  public void onClosed(CloseStatus status, Callback callback) {
    listener.closed("the connection has ended");
    callback.succeeded();
  }

  @Override
  public CompletableFuture<?> send(String text) {
    var sent = new Callback.Completable();
    session().sendFrame(new Frame(OpCode.TEXT, text), sent, /* batch= */ false);
    return sent;
  }

  @Override
  public void abort() {
    session().abort();
  }
}
