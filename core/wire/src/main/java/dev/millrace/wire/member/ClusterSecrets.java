package dev.millrace.wire.member;

import com.google.protobuf.ByteString;
import dev.millrace.base.Bytes;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.MemberProto;
import dev.millrace.wire.seal.ChunkCipher;
import dev.millrace.wire.seal.MasterKeys;
import java.util.Arrays;

/// The secrets that only masters know. They are encrypted with the master key whenever they are
/// stored or sent.
///
/// @param root the root authority's certificate, in DER
/// @param rootKey its private key, in PKCS #8
/// @param masters the certificate of the masters' authority
/// @param tokenSecret the secret from which the keys for chunk tokens are derived
public record ClusterSecrets(
    Bytes root, Bytes rootKey, Bytes masters, Bytes mastersKey, Bytes tokenSecret) {
  private static final Codec<ClusterSecrets> PLAIN =
      Codec.of(
          MemberProto.Secrets.parser(),
          secrets ->
              MemberProto.Secrets.newBuilder()
                  .setRoot(ValueCodec.write(secrets.root))
                  .setRootKey(ValueCodec.write(secrets.rootKey))
                  .setMasters(ValueCodec.write(secrets.masters))
                  .setMastersKey(ValueCodec.write(secrets.mastersKey))
                  .setTokenSecret(ValueCodec.write(secrets.tokenSecret))
                  .build(),
          message ->
              new ClusterSecrets(
                  ValueCodec.read(message.getRoot()),
                  ValueCodec.read(message.getRootKey()),
                  ValueCodec.read(message.getMasters()),
                  ValueCodec.read(message.getMastersKey()),
                  ValueCodec.read(message.getTokenSecret())));

  /// Returns a codec for the encrypted form. Decoding fails as [MasterKeys#unwrap] does.
  public static Codec<ClusterSecrets> sealedBy(MasterKeys keys) {
    return Codec.of(
        MemberProto.Sealed.parser(), secrets -> secrets.seal(keys), sealed -> open(sealed, keys));
  }

  private MemberProto.Sealed seal(MasterKeys keys) {
    byte[] plain = PLAIN.write(this);
    WrappedKey key = keys.newDataKey();
    byte[] frame = new byte[SealedChunk.SEALED_FRAME_BYTES];
    int length =
        new ChunkCipher(keys.unwrap(key), ChunkCipher.inlineId(0), plain.length)
            .sealFrame(0, plain, 0, frame, 0);
    return MemberProto.Sealed.newBuilder()
        .setKey(ValueCodec.write(key))
        .setPlainBytes(plain.length)
        .setFrame(ByteString.copyFrom(frame, 0, length))
        .build();
  }

  private static ClusterSecrets open(MemberProto.Sealed sealed, MasterKeys keys) {
    byte[] frame = sealed.getFrame().toByteArray();
    new ChunkCipher(
            keys.unwrap(ValueCodec.read(sealed.getKey())),
            ChunkCipher.inlineId(0),
            sealed.getPlainBytes())
        .openInPlace(frame);
    return PLAIN.read(Arrays.copyOf(frame, sealed.getPlainBytes()));
  }
}
