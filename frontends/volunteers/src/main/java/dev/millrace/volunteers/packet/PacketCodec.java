package dev.millrace.volunteers.packet;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.RecordJson;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Encodes and decodes the packets between a volunteer (a PC that lends CPU time to jobs) and its
/// gateway. A packet is one flat JSON object. Its `type` and `id` are the *envelope*, and the other
/// fields depend on the type, as in `{"type":"data","id":7,"attempt":1,"data":"aGk="}`.
///
/// Each side numbers its packets from 1. The replies `ack` and `error` have no number of their own,
/// and carry the `id` of the packet that they refer to.
final class PacketCodec {
  static final String ACK = "ack";
  static final String ERROR = "error";

  private static final JsonFactory JSON = new JsonFactory();
  private static final Map<String, Class<? extends Packet>> TYPES =
      Stream.<Class<? extends Packet>>of(
              Packet.Hello.class,
              Packet.Status.class,
              Packet.Read.class,
              Packet.Output.class,
              Packet.Result.class,
              Packet.Failed.class,
              Packet.Welcome.class,
              Packet.Gateways.class,
              Packet.Task.class,
              Packet.Data.class,
              Packet.Written.class,
              Packet.Cancel.class,
              Packet.Bye.class)
          .collect(Collectors.toUnmodifiableMap(PacketCodec::name, type -> type));

  record Envelope(String type, long id) {}

  /// The fields of an `error` reply.
  private record Refusal(String code, String message) {}

  private PacketCodec() {}

  private static String name(Class<?> type) {
    return type.getSimpleName().toLowerCase(Locale.ROOT);
  }

  /// Returns the text of a packet.
  ///
  /// @throws MillraceException TOO_LARGE if the text would exceed `Packet.MAX_BYTES`. The size of a
  ///   `Data` packet isn't checked
  static String write(long id, Packet packet) {
    if (packet instanceof Packet.Data(long attempt, byte[] data)) {
      // Nearly all bytes are sent in `Data` packets, so their JSON is built by hand. That allows
      // using the JDK's Base64 encoder, which is fast because it uses vector instructions.
      return head(name(Packet.Data.class), id)
          + ",\"attempt\":"
          + attempt
          + ",\"data\":\""
          + Base64.getEncoder().encodeToString(data)
          + "\"}";
    }
    return write(name(packet.getClass()), id, packet);
  }

  static String ack(long id) {
    return head(ACK, id) + "}";
  }

  static String error(long id, MillraceException why) {
    return write(ERROR, id, new Refusal(why.code().name(), String.valueOf(why.getMessage())));
  }

  /// Returns the start of a packet's JSON: the envelope, without a closing brace.
  private static String head(String type, long id) {
    return "{\"type\":\"" + type + "\",\"id\":" + id;
  }

  /// Merges the envelope and the JSON object for `fields` into one object, by putting the
  /// envelope's text in place of that object's opening brace.
  private static String write(String type, long id, Object fields) {
    byte[] json = RecordJson.bytes(fields);
    String head = head(type, id) + (json.length > "{}".length() ? "," : "");
    if (head.length() + json.length > Packet.MAX_BYTES) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "packet '%s': it has %s bytes: leave this task to the cluster"
              .formatted(type, json.length));
    }
    return head + new String(json, 1, json.length - 1, UTF_8);
  }

  /// Parses the envelope, reading no further than necessary, so that damage later in the packet
  /// doesn't hide it. Returns empty if no `type` and positive `id` can be read.
  static Optional<Envelope> envelope(String text) {
    String type = null;
    long id = 0;
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
      boolean object = parser.nextToken() == JsonToken.START_OBJECT;
      while (object && (type == null || id <= 0) && parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String field = parser.currentName();
        JsonToken value = parser.nextToken();
        if (field.equals("type") && value == JsonToken.VALUE_STRING) {
          type = parser.getString();
        } else if (field.equals("id") && value == JsonToken.VALUE_NUMBER_INT) {
          id = parser.getLongValue();
        }
        parser.skipChildren();
      }
    } catch (JacksonException _) {
      return Optional.empty();
    }
    return type == null || id <= 0 ? Optional.empty() : Optional.of(new Envelope(type, id));
  }

  /// Reads the packet whose envelope is known.
  ///
  /// @throws MillraceException UNSUPPORTED for an unknown type, and INVALID_ARGUMENT for a
  ///   malformed packet
  static Packet read(Envelope envelope, String text) {
    String what = "packet '" + Text.printable(envelope.type(), 40) + "'";
    Class<? extends Packet> type = TYPES.get(envelope.type());
    if (type == null) {
      throw new MillraceException(
          ErrorCode.UNSUPPORTED, what + ": no such type: see docs/design/protocol.md");
    }
    try {
      return RecordJson.read(text.getBytes(UTF_8), type);
    } catch (MillraceException e) {
      String why = e.problem().orElseGet(e::getMessage);
      throw MillraceException.invalid(what + ": " + why + ": see docs/design/protocol.md", e);
    }
  }
}
