package dev.millrace.wire.member;

import dev.millrace.base.Bytes;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;
import java.util.List;

/// The certificates that a cluster issues to a node, in DER encoding.
///
/// @param root the cluster's root certificate authority
/// @param masters the masters' certificate authority
/// @param chain the node's own certificate, and any intermediates up to the root
/// @param secrets the encrypted [ClusterSecrets], or empty unless the node is a master
public record Certificates(Bytes root, Bytes masters, List<Bytes> chain, Bytes secrets) {
  /// The codec for storing the certificates in a file, with a checksum.
  public static final Codec<Certificates> FILE =
      MemberCodec.withChecksum(
          Codec.of(MemberProto.Certificates.parser(), Certificates::message, Certificates::read));

  public Certificates {
    chain = List.copyOf(chain);
  }

  public boolean hasSecrets() {
    return secrets.length() > 0;
  }

  public Certificates withSecrets(Bytes other) {
    return new Certificates(root, masters, chain, other);
  }

  MemberProto.Certificates message() {
    return MemberProto.Certificates.newBuilder()
        .setRoot(ValueCodec.write(root))
        .setMasters(ValueCodec.write(masters))
        .addAllChain(MemberCodec.writeAll(chain))
        .setSecrets(ValueCodec.write(secrets))
        .build();
  }

  static Certificates read(MemberProto.Certificates message) {
    return new Certificates(
        ValueCodec.read(message.getRoot()),
        ValueCodec.read(message.getMasters()),
        MemberCodec.readAll(message.getChainList()),
        ValueCodec.read(message.getSecrets()));
  }
}
