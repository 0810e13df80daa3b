package dev.millrace.net.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.wire.access.Grant;
import dev.millrace.wire.volume.RecordLayout;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The trailer of a chunk that is streamed to a storage node. It carries the data that the writer
/// knows only once the chunk is complete: the chunk's recovery header (metadata for `catalog
/// rebuild`), and a signed checksum.
///
/// ```
/// up to 4,096 zero bytes, which show that the writer is alive
/// the byte 1
/// the length of the recovery header (4 bytes, big-endian), and that header
/// the signature (64 hex digits)
/// ```
///
/// The signature is that of a [SignedSummary]. It covers the word `END`, the chunk id, the
/// request's `Millrace-Detail` header, the recovery header's length, the CRC and the request's
/// nonce.
///
/// The CRC32C covers the encrypted frames and then the header. Each storage node thus verifies its
/// bytes against the writer's, even if another node forwarded them.
final class StreamTrailer {
  static final byte PADDING = 0;
  private static final byte MARK = 1;
  private static final int MAX_PADDING = 4096;
  private static final int PROOF_BYTES = 2 * Hmac.BYTES;

  private StreamTrailer() {}

  /// @param crc the running checksum, which already covers the frames
  static ByteBuffer write(
      Bytes recovery, CRC32C crc, SignedSummary.OfRequest requestSummary, Grant grant) {
    byte[] header = recovery.toArray();
    return ByteBuffer.allocate(1 + Integer.BYTES + header.length + PROOF_BYTES)
        .put(MARK)
        .putInt(header.length)
        .put(header)
        .put(summary(header, crc, requestSummary).proof(grant).getBytes(US_ASCII))
        .flip();
  }

  /// Reads the trailer and returns its recovery header, or empty if the trailer or the frames
  /// differ from what the writer sent.
  static Optional<Bytes> read(
      InputStream body, CRC32C crc, SignedSummary.OfRequest requestSummary, Grant grant)
      throws IOException {
    DataInputStream in = new DataInputStream(body);
    byte mark = in.readByte();
    for (int i = 0; mark == PADDING && i < MAX_PADDING; i++) {
      mark = in.readByte();
    }
    int length = in.readInt();
    if (mark != MARK || length < 0 || length > RecordLayout.MAX_RECOVERY_BYTES) {
      return Optional.empty();
    }
    byte[] header = in.readNBytes(length);
    String proof = new String(in.readNBytes(PROOF_BYTES), US_ASCII);
    return in.read() < 0 && summary(header, crc, requestSummary).isProven(grant, proof)
        ? Optional.of(Bytes.copyOf(header))
        : Optional.empty();
  }

  private static SignedSummary summary(
      byte[] header, CRC32C crc, SignedSummary.OfRequest requestSummary) {
    crc.update(header);
    return new SignedSummary.OfRequest(
        "END",
        requestSummary.chunk(),
        requestSummary.detail(),
        header.length,
        (int) crc.getValue(),
        requestSummary.nonce());
  }
}
