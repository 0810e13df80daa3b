package dev.millrace.wire.member;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;

/// Identifies one start of a node's process. Each start must be accepted (*granted*) by the
/// cluster. The node saves this record to disk before presenting it to a master, and keeps
/// presenting the same one until it is granted.
///
/// @param generation the sequence number of this start
/// @param nonce a random value. If a node's data directory is copied and both copies present the
///   same generation, their nonces tell them apart
/// @param granted whether the node knows that the cluster has granted this start
public record NodeStart(int generation, Bytes nonce, boolean granted) {
  public static final int NONCE_BYTES = 32;

  /// The encoding has a fixed length, so that the file can be overwritten on a full disk.
  public static final Codec<NodeStart> FILE =
      MemberCodec.withChecksum(
          Codec.of(MemberProto.Start.parser(), NodeStart::message, NodeStart::read));

  public NodeStart {
    Check.that(generation > 0, "generation %d", generation);
    Check.that(nonce.length() == NONCE_BYTES, "a nonce of %d bytes", nonce.length());
  }

  MemberProto.Start message() {
    return MemberProto.Start.newBuilder()
        .setGeneration(generation)
        .setNonce(ValueCodec.write(nonce))
        .setGranted(granted)
        .build();
  }

  static NodeStart read(MemberProto.Start message) {
    return new NodeStart(
        message.getGeneration(), ValueCodec.read(message.getNonce()), message.getGranted());
  }
}
