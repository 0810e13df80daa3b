package dev.millrace.client.api;

import dev.millrace.base.Bytes;
import dev.millrace.base.Text;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.model.cluster.ClientRight;
import dev.millrace.model.cluster.ClientUsage;
import dev.millrace.model.cluster.IssuedKey;
import java.util.HexFormat;

/// Converts ZeroMQ client keys, and a gateway's report on its ZeroMQ clients, to and from JSON.
/// These clients are external programs that connect to a gateway with such a key, for example to
/// act as workers.
public final class ClientJson {
  private ClientJson() {}

  public static JsonObject of(ClientKey key) {
    return new JsonObject()
        .with("id", key.id().toString())
        .with("name", key.name())
        .withTexts("rights", ClientRight.names(key.rights()))
        .with("publicKey", Text.hex(key.publicKey().toArray()));
  }

  public static ClientKey key(JsonObject json) {
    return new ClientKey(
        json.parsed("id", NodeId::parse),
        json.text("name"),
        ClientRight.parseAll(json.texts("rights")),
        Bytes.copyOf(json.parsed("publicKey", HexFormat.of()::parseHex)));
  }

  /// Encodes a newly issued key in the key file format that docs/design/protocol.md describes.
  public static JsonObject of(IssuedKey key) {
    return new JsonObject()
        .with("id", key.id().toString())
        .with("publicKey", key.publicKey())
        .with("secretKey", key.secretKey())
        .withObjects(
            "gateways",
            key.gateways(),
            gateway ->
                new JsonObject()
                    .with("address", gateway.address())
                    .with("publicKey", gateway.publicKey()));
  }

  public static IssuedKey issued(JsonObject json) {
    return new IssuedKey(
        json.parsed("id", NodeId::parse),
        json.text("publicKey"),
        json.text("secretKey"),
        json.objects(
            "gateways",
            gateway -> new IssuedKey.Entrance(gateway.text("address"), gateway.text("publicKey"))));
  }

  static JsonObject of(ClientUsage usage) {
    return new JsonObject()
        .withObjects(
            "workers",
            usage.workers(),
            worker ->
                new JsonObject()
                    .with("id", worker.id().toString())
                    .with("program", worker.program())
                    .with("version", worker.version())
                    .with("busy", worker.busy()))
        .with("refusals", usage.refusals());
  }

  static ClientUsage usage(JsonObject json) {
    return new ClientUsage(
        json.objects(
            "workers",
            worker ->
                new ClientUsage.Foreign(
                    worker.parsed("id", NodeId::parse),
                    worker.text("program"),
                    worker.integer("version"),
                    worker.flag("busy"))),
        json.number("refusals"));
  }
}
