package dev.millrace.net.messenger;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.base.Text;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.zeromq.ZMQ.Socket;
import zmq.Msg;

/// Decides during each ZeroMQ handshake whether a key may connect (ZAP, RFC 27), and tags the
/// connection with that key. Confined to the event loop thread.
///
/// JeroMQ lets a peer's own metadata override the metadata in the ZAP response, so a peer can put
/// anything in `User-Id`. The key is therefore stored under a random property name that only this
/// process knows.
final class ZapAuthenticator {
  private static final String ENDPOINT = "inproc://zeromq.zap.01";

  /// The index of the request id among a ZAP request's frames: version, request id, domain,
  /// address, identity, mechanism, key.
  private static final int REQUEST_ID = 1;

  private static final int DOMAIN = 2;
  private static final int NAME_BYTES = 16;
  private static final String DOMAIN_SUFFIX = "-domain";

  private final Socket socket;
  private final String secretName;
  private final BiPredicate<String, Bytes> isKeyAllowed;

  /// Create the authenticator before the socket that it guards, because JeroMQ admits everyone
  /// until it exists.
  ///
  /// @param isKeyAllowed decides, given the socket's ZAP domain and the peer's key
  ZapAuthenticator(Sockets sockets, SecureRandom random, BiPredicate<String, Bytes> isKeyAllowed) {
    byte[] name = new byte[NAME_BYTES];
    random.nextBytes(name);
    this.secretName = Text.hex(name);
    this.isKeyAllowed = isKeyAllowed;
    this.socket = sockets.zap();
    socket.bind(ENDPOINT);
  }

  /// Returns the authenticated key of the connection on which a message arrived.
  ///
  /// @return null unless all frames carry the same key
  @Nullable Bytes key(List<Msg> frames) {
    String key = null;
    for (Msg frame : frames) {
      String next = frame.getMetadata() == null ? null : frame.getMetadata().get(secretName);
      if (next == null || (key != null && !key.equals(next))) {
        return null;
      }
      key = next;
    }
    return key == null ? null : Bytes.copyOf(HexFormat.of().parseHex(key));
  }

  /// The ZAP domain of the connection on which an authenticated frame arrived.
  String domain(Msg frame) {
    return frame.getMetadata().get(secretName + DOMAIN_SUFFIX);
  }

  /// Answers all pending authentication requests. The frames of a response are: version, request
  /// id, status (200 admits the peer, 400 rejects it), status text, user id, and the metadata that
  /// ZeroMQ attaches to the connection's messages.
  void respondToAll() {
    for (List<Msg> request = Sockets.receive(socket);
        request != null;
        request = Sockets.receive(socket)) {
      Bytes key = Bytes.copyOf(request.getLast().data());
      String domain = new String(request.get(DOMAIN).data(), US_ASCII);
      boolean admitted = isKeyAllowed.test(domain, key);
      Sockets.send(
          socket,
          List.of(
              ascii("1.0"),
              request.get(REQUEST_ID).data(),
              ascii(admitted ? "200" : "400"),
              new byte[0],
              new byte[0],
              admitted ? properties(key, domain) : new byte[0]));
    }
  }

  private byte[] properties(Bytes key, String domain) {
    byte[] first = property(secretName, Text.hex(key.toArray()));
    byte[] second = property(secretName + DOMAIN_SUFFIX, domain);
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  /// Encodes one metadata property: a 1-byte length and the name, then a 4-byte length and the
  /// value.
  private static byte[] property(String name, String value) {
    return ByteBuffer.allocate(1 + name.length() + Integer.BYTES + value.length())
        .put((byte) name.length())
        .put(ascii(name))
        .putInt(value.length())
        .put(ascii(value))
        .array();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }
}
