package dev.millrace.http.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ReadScope;
import dev.millrace.http.CallHandler;
import dev.millrace.http.client.HttpReply.ReplyBody;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/// One HTTP/1.1 client connection to a Millrace node. One thread at a time may send and one may
/// receive. Any thread may call [#close].
public final class HttpConnection implements AutoCloseable {
  private static final int INPUT_BYTES = (int) (16 * ByteUnits.KIB);

  // The limits on the length of a line, and on the number of header fields in a response.
  private static final int LINE_BYTES = (int) (8 * ByteUnits.KIB);
  private static final int HEADER_FIELDS = 200;

  private static final byte[] CHUNK_END = {'\r', '\n'};
  private static final byte[] LAST_CHUNK = {'0', '\r', '\n', '\r', '\n'};

  /// The maximum size of one socket call. A socket channel needs native memory for the whole buffer
  /// that it is given, however little of it is used.
  private static final int SLICE_BYTES = (int) (256 * ByteUnits.KIB);

  private final Transport transport;
  private final boolean local;

  /// Bytes that have been received. Those from `inputStart` to `inputEnd` haven't been consumed.
  private final byte[] input = new byte[INPUT_BYTES];

  private int inputStart;
  private int inputEnd;
  private boolean hasReceivedBytes;

  /// Whether the node has closed the connection.
  private boolean ended;

  private boolean upgraded;

  /// When the current request last sent or received bytes of a large or chunked body, or 0 if it
  /// hasn't yet. `StallWatchdog` uses it to tell a slow transfer from a node that has hung. A chunk
  /// counts even if it has no file data, and only reports the node's progress.
  private volatile long lastTransferNanos;

  /// @param local whether the transport is a Unix-domain socket
  HttpConnection(Transport transport, boolean local) {
    this.transport = transport;
    this.local = local;
  }

  /// Closes the connection if it is still in use after `atMost`.
  public ConnectionTimeout startTimeout(Duration atMost) {
    return ConnectionTimeout.start(atMost, transport::close);
  }

  /// Closes the connection when time runs out. `left` supplies the remaining time, and is asked
  /// again whenever that time has passed, so the timeout can be extended.
  public ConnectionTimeout startTimeout(Supplier<Duration> left) {
    return ConnectionTimeout.start(left, transport::close);
  }

  /// Whether this is a Unix-domain socket connection, which means that the node runs on this
  /// machine as the same user.
  public boolean local() {
    return local;
  }

  /// Sends the head of a request and, in the same packet, a body that is already complete.
  ///
  /// @param commonHeaders the header lines that every request has, such as `Host`, each ending with
  ///   CRLF
  public void send(Call call, String commonHeaders, byte[] body, int bodyLength)
      throws IOException {
    hasReceivedBytes = false;
    lastTransferNanos = 0;
    StringBuilder head = new StringBuilder(512);
    head.append(call.method()).append(' ').append(call.target()).append(" HTTP/1.1\r\n");
    head.append(commonHeaders);
    for (Map.Entry<String, String> field : call.headers().entrySet()) {
      head.append(field.getKey()).append(": ").append(field.getValue()).append("\r\n");
    }
    head.append("\r\n");
    byte[] headBytes = head.toString().getBytes(ISO_8859_1);
    transport.write(ByteBuffer.wrap(headBytes), ByteBuffer.wrap(body, 0, bodyLength));
  }

  /// Sends more of a body whose length was announced. The part must be short.
  public void sendMore(ByteBuffer data) throws IOException {
    transport.write(data);
  }

  /// Sends one chunk of a body (RFC 9112 section 7.1).
  public void sendChunk(ByteBuffer data) throws IOException {
    transport.write(
        ByteBuffer.wrap((Integer.toHexString(data.remaining()) + "\r\n").getBytes(ISO_8859_1)),
        data,
        ByteBuffer.wrap(CHUNK_END));
    recordTransfer();
  }

  public void endChunks() throws IOException {
    transport.write(ByteBuffer.wrap(LAST_CHUNK));
  }

  /// Whether the node has already sent something, or has closed the connection.
  public boolean isResponsePending() throws IOException {
    if (inputStart == inputEnd) {
      filled(transport.readArrived(input));
    }
    return inputStart < inputEnd || ended;
  }

  /// Resets the input buffer after `count` bytes have been read into it. All earlier bytes must
  /// have been consumed. A negative count means that the node has closed the connection.
  private void filled(int count) {
    ended = count < 0;
    inputStart = 0;
    inputEnd = Math.max(0, count);
    hasReceivedBytes |= count > 0;
  }

  /// Whether any byte has arrived since the last [#send].
  public boolean hasReceivedBytes() {
    return hasReceivedBytes;
  }

  /// Reads the head of the next response, which may be an interim one (1xx).
  public HttpReply receive(String method) throws IOException {
    // This thread may be serving a request whose catalog queries share one check that the catalog
    // is up to date (a `ReadScope`). The other node's response may reflect newer writes, so the
    // next query must check again.
    ReadScope.expire();
    // The status line looks like `HTTP/1.1 200 OK`, with the code at indexes 9 to 11.
    String status = readLine();
    if (!status.startsWith("HTTP/1.1 ") || status.length() < 12) {
      throw new IOException("it does not speak HTTP/1.1");
    }
    int code;
    try {
      code = (int) unsigned(status.substring(9, 12), 10);
    } catch (NumberFormatException e) {
      throw new IOException("it does not speak HTTP/1.1", e);
    }
    Map<String, String> headers = new HashMap<>();
    int fields = 0;
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      int colon = line.indexOf(':');
      if (colon <= 0 || ++fields > HEADER_FIELDS || line.indexOf('\r') >= 0) {
        throw new IOException("its header fields are malformed");
      }
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
    }
    return new HttpReply(code, headers, body(method, code, headers));
  }

  /// Requests an upgrade from HTTP to the [CallHandler] protocol, a lighter request-response
  /// framing between nodes. If the node declines, the connection continues with HTTP.
  public void requestCallUpgrade(String target, String commonHeaders) throws IOException {
    var offer = Map.of("Connection", "Upgrade", "Upgrade", CallHandler.PROTOCOL);
    send(new Call("GET", target, offer), commonHeaders, new byte[0], 0);
    HttpReply response = receive("GET");
    upgraded = response.status() == 101;
    // Discard the body of a refusal, so that the connection can be reused.
    var _ = response.body().readNBytes(INPUT_BYTES);
    if (!response.keepsConnection()) {
      throw new EOFException("the node closed the connection");
    }
  }

  /// Whether the node has accepted [#requestCallUpgrade]. Only [#call] may be used then.
  public boolean upgraded() {
    return upgraded;
  }

  /// Sends a call on an [#upgraded] connection, and reads the first line of its response. That line
  /// has a three-digit status and the body's length, as in `200 512`.
  public HttpReply call(String name, byte[] request) throws IOException {
    hasReceivedBytes = false;
    byte[] head = (name + " " + request.length + "\n").getBytes(ISO_8859_1);
    transport.write(ByteBuffer.wrap(head), ByteBuffer.wrap(request));
    String line = readLine();
    try {
      long length = Integer.toUnsignedLong(Integer.parseUnsignedInt(line.substring(4)));
      return new HttpReply(
          (int) unsigned(line.substring(0, 3), 10), Map.of(), ReplyBody.ofLength(this, length));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new IOException("its response to a call is malformed", e);
    }
  }

  private ReplyBody body(String method, int code, Map<String, String> headers) throws IOException {
    if (method.equals("HEAD") || code < 200 || code == 204 || code == 304) {
      return ReplyBody.ofLength(this, 0);
    }
    if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
      return ReplyBody.inChunks(this);
    }
    String length = headers.get("content-length");
    try {
      if (length != null) {
        return ReplyBody.ofLength(this, unsigned(length, 10));
      }
    } catch (NumberFormatException e) {
      throw new IOException("its Content-Length is malformed", e);
    }
    throw new IOException("its response has no length");
  }

  /// Parses a number as HTTP writes it. [Long#parseLong] alone would accept a sign.
  static long unsigned(String digits, int radix) {
    if (digits.startsWith("-") || digits.startsWith("+")) {
      throw new NumberFormatException("unexpected sign");
    }
    return Long.parseLong(digits, radix);
  }

  /// Reads bytes of a body. A small body arrives in the input buffer together with its head, so a
  /// read that has to go to the socket counts as a large transfer.
  int read(byte[] target, int offset, int length) throws IOException {
    if (inputStart < inputEnd) {
      int count = Math.min(length, inputEnd - inputStart);
      System.arraycopy(input, inputStart, target, offset, count);
      inputStart += count;
      return count;
    }
    int count = transport.read(target, offset, Math.min(length, SLICE_BYTES));
    recordTransfer();
    return count;
  }

  void recordTransfer() {
    lastTransferNanos = Clock.system().nanoTime();
  }

  /// Whether the current request or its response has a large or chunked body.
  boolean hasLargeTransfer() {
    return lastTransferNanos != 0;
  }

  /// Whether bytes of a large body were sent or received within this time.
  boolean transferredWithin(Duration time) {
    long lastNanos = lastTransferNanos;
    return lastNanos != 0 && Clock.system().nanoTime() - lastNanos < time.toNanos();
  }

  String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    while (true) {
      if (inputStart == inputEnd) {
        filled(transport.read(input, 0, input.length));
        if (ended) {
          throw new EOFException("the node closed the connection");
        }
      }
      char c = (char) (input[inputStart++] & 0xff);
      if (c == '\n') {
        int end = line.length();
        return end > 0 && line.charAt(end - 1) == '\r'
            ? line.substring(0, end - 1)
            : line.toString();
      }
      if (line.length() >= LINE_BYTES) {
        throw new IOException("its header line is too long");
      }
      line.append(c);
    }
  }

  /// Closes the connection immediately. Bytes in transit are lost, and the node won't mistake a
  /// partial body for a complete one.
  @Override
  public void close() {
    transport.close();
  }
}
