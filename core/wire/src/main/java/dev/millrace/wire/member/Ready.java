package dev.millrace.wire.member;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.message.MessageType;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;
import dev.millrace.wire.proto.MemberProto.Open;

/// The message that a node sends to a master, after the master's WELCOME, to open its session.
///
/// @param salt the salt for the session key
/// @param udpPort the port on which the node receives replies to its heartbeats
/// @param version the Millrace version
/// @param format the highest data format version (`FeatureFormat`) that the node supports
/// @param equipment the node's cores, memory, programs and sandbox capabilities
/// @param keyId identifies the session key that the node derived
public record Ready(
    Bytes salt,
    int udpPort,
    long pid,
    String version,
    int format,
    NodeUsage usage,
    Equipment equipment,
    Bytes keyId) {
  public static final ControlExchange<Ready, Open> EXCHANGE =
      new ControlExchange<>(
          MessageType.READY,
          Codec.of(
              MemberProto.Ready.parser(),
              ready ->
                  MemberProto.Ready.newBuilder()
                      .setSalt(ValueCodec.write(ready.salt))
                      .setUdpPort(ready.udpPort)
                      .setKeyId(ValueCodec.write(ready.keyId))
                      .setPid(ready.pid)
                      .setVersion(ready.version)
                      .setFormat(ready.format)
                      .setUsage(MemberCodec.write(ready.usage))
                      .setCores(ready.equipment.cores())
                      .setMemoryBytes(ready.equipment.memoryBytes())
                      .putAllPrograms(ready.equipment.programs())
                      .putAllSandbox(ready.equipment.sandbox())
                      .build(),
              message ->
                  new Ready(
                      ValueCodec.read(message.getSalt()),
                      message.getUdpPort(),
                      message.getPid(),
                      message.getVersion(),
                      message.getFormat(),
                      MemberCodec.read(message.getUsage()),
                      new Equipment(
                          message.getCores(),
                          message.getMemoryBytes(),
                          message.getProgramsMap(),
                          message.getSandboxMap()),
                      ValueCodec.read(message.getKeyId()))),
          MessageType.OPEN,
          Codec.of(Open.parser()));

  public Ready {
    Check.that(udpPort > 0 && udpPort <= 0xffff, "port %d", udpPort);
  }
}
