package dev.millrace.net.messenger;

import dev.millrace.wire.message.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import zmq.Msg;
import zmq.msg.MsgAllocator;

/// Limits the bytes that one ZeroMQ connection has received but the event loop hasn't consumed yet.
/// ZeroMQ calls this allocator for each incoming frame. Over the limit, it returns an empty frame.
/// That isn't valid in CURVE, ZeroMQ's encryption protocol, so ZeroMQ closes the connection.
/// Thread-safe.
final class ReceiveLimiter implements MsgAllocator {
  /// The initial limit, which applies until the peer is recognized as a member or a client. It is
  /// enough for the handshake and one HELLO or request.
  static final long PENDING_BYTES = 16 * 1024;

  /// The limit for an external client: the four unacknowledged pieces of a file that flow control
  /// allows, plus its other messages.
  static final long CLIENT_BYTES = 5L * Message.PIECE_BYTES;

  /// What CURVE adds to a frame.
  private static final int CURVE_BYTES = 33;

  /// The memory overhead of a frame's objects, which applies even to an empty frame.
  private static final int FRAME_OVERHEAD_BYTES = 128;

  private final Consumer<ReceiveLimiter> beforeAuthentication;
  private final Runnable onLimitExceeded;
  private final AtomicLong heldBytes = new AtomicLong();
  private volatile long limitBytes = PENDING_BYTES;

  /// The number of frames received so far. Only ZeroMQ's thread uses it.
  private long frames;

  /// Creates a limiter whose initial limit is `PENDING_BYTES`.
  ///
  /// @param beforeAuthentication called just before ZeroMQ asks whether this connection's key is
  ///   admitted
  /// @param onLimitExceeded called when the connection is closed for exceeding a limit
  ReceiveLimiter(Consumer<ReceiveLimiter> beforeAuthentication, Runnable onLimitExceeded) {
    this.beforeAuthentication = beforeAuthentication;
    this.onLimitExceeded = onLimitExceeded;
  }

  /// Whether a frame length is valid. JeroMQ's own check lets lengths of 2⁶³ and above pass, and
  /// then truncates them to 32 bits.
  static boolean isFrame(int bytes) {
    return bytes >= 0 && bytes <= Message.PIECE_BYTES + CURVE_BYTES;
  }

  @Override
  public Msg allocate(int bytes) {
    if (!isFrame(bytes) || heldBytes.addAndGet(FRAME_OVERHEAD_BYTES + bytes) > limitBytes) {
      onLimitExceeded.run();
      return new Msg(0);
    } else if (++frames != 2) {
      return new Msg(bytes);
    }
    // The second frame is the INITIATE command of the CURVE handshake. ZeroMQ calls `transfer` as
    // it decrypts that frame, and then sends its authentication (ZAP) request without serving
    // another connection in between. The callback therefore identifies the connection that the
    // request is for.
    return new Msg(bytes) {
      @Override
      public void transfer(ByteBuffer target, int offset, int length) {
        beforeAuthentication.accept(ReceiveLimiter.this);
        super.transfer(target, offset, length);
      }
    };
  }

  void setLimit(long bytes) {
    limitBytes = bytes;
  }

  /// Releases the bytes of a message that the event loop has consumed. Its frames were counted
  /// while they were still encrypted, so CURVE's overhead is released too.
  void release(List<Msg> message) {
    message.forEach(
        frame -> heldBytes.addAndGet(-(FRAME_OVERHEAD_BYTES + CURVE_BYTES + frame.size())));
  }
}
