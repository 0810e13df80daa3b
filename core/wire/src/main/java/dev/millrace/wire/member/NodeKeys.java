package dev.millrace.wire.member;

import dev.millrace.base.Bytes;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;

/// A node's two permanent key pairs: one for CURVE (ZeroMQ's encryption), and one for TLS.
///
/// @param tlsPublic in X.509 DER encoding
/// @param tlsPrivate in PKCS #8
public record NodeKeys(Bytes curvePublic, Bytes curveSecret, Bytes tlsPublic, Bytes tlsPrivate) {
  public static final Codec<NodeKeys> FILE =
      MemberCodec.withChecksum(
          Codec.of(MemberProto.NodeKeys.parser(), NodeKeys::message, NodeKeys::read));

  private MemberProto.NodeKeys message() {
    return MemberProto.NodeKeys.newBuilder()
        .setCurvePublic(ValueCodec.write(curvePublic))
        .setCurveSecret(ValueCodec.write(curveSecret))
        .setTlsPublic(ValueCodec.write(tlsPublic))
        .setTlsPrivate(ValueCodec.write(tlsPrivate))
        .build();
  }

  private static NodeKeys read(MemberProto.NodeKeys message) {
    return new NodeKeys(
        ValueCodec.read(message.getCurvePublic()),
        ValueCodec.read(message.getCurveSecret()),
        ValueCodec.read(message.getTlsPublic()),
        ValueCodec.read(message.getTlsPrivate()));
  }
}
