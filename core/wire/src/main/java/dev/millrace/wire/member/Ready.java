package dev.millrace.wire.member;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.message.MessageType;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;

/// What a node says after the WELCOME, to open its session.
///
/// @param salt of the session's key
/// @param udpPort where it gets its echoes
/// @param version of Millrace
/// @param format the highest feature format that it knows
/// @param keyId identifies the session key that the node derived; empty before release 0.6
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
          Codec.of(
              MemberProto.Open.parser(),
              open ->
                  MemberProto.Open.newBuilder()
                      .setUdpPort(open.udpPort())
                      .setGeneration(open.generation())
                      .build(),
              message -> new Open(message.getUdpPort(), message.getGeneration())));

  /// The answer.
  ///
  /// @param udpPort where the master gets pulses
  /// @param generation of the master. The session ends with it
  public record Open(int udpPort, int generation) {}

  public Ready {
    Check.that(udpPort > 0 && udpPort <= 0xffff, "port %d", udpPort);
  }
}
