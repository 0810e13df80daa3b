package dev.millrace.s3.imports;

import dev.millrace.base.BlockInput;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.s3.protocol.Hasher;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Bytes that must have an ETag. When they have another, it withholds the last of them, so no put
/// can store them: its failure is DIGEST_MISMATCH. Not thread-safe.
final class VerifiedBody extends BlockInput {
  /// An ETag that can be computed from the bytes.
  ///
  /// @param partBytes the size of each part, none of them 0; empty when the ETag is a plain MD5
  record Expected(String etag, List<Long> partBytes) {}

  private final SourceBody source;
  private final long sizeBytes;
  private final Expected expected;
  private final LongConsumer progress;
  private final Hasher whole = Hasher.digest("MD5");
  private final Hasher ofParts = Hasher.digest("MD5");
  private Hasher part = Hasher.digest("MD5");
  private int partIndex;
  private long inPartBytes;
  private long offset;
  private String md5 = "";
  private volatile @Nullable MillraceException failure;

  /// @param progress is told the length of each block, and may throw
  VerifiedBody(SourceBody source, long sizeBytes, Expected expected, LongConsumer progress) {
    this.source = source;
    this.sizeBytes = sizeBytes;
    this.expected = expected;
    this.progress = progress;
  }

  /// The MD5 of all bytes, after the last one.
  String md5() {
    return md5;
  }

  /// Why a read has failed. A put reports only that its body failed.
  Optional<MillraceException> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public int read(byte[] target, int at, int length) throws IOException {
    try {
      List<Long> parts = expected.partBytes();
      boolean inPart = partIndex < parts.size();
      long most = inPart ? parts.get(partIndex) - inPartBytes : length;
      int count = source.read(target, at, (int) Math.min(length, most));
      if (count > 0) {
        offset += count;
        whole.update(target, at, count);
        if (inPart) {
          addToPart(target, at, count);
        }
        progress.accept(count);
      }
      if (offset == sizeBytes && md5.isEmpty()) {
        verify();
      }
      return count;
    } catch (MillraceException e) {
      failure = e;
      throw new IOException(e.getMessage(), e);
    }
  }

  private void addToPart(byte[] bytes, int at, int count) {
    part.update(bytes, at, count);
    inPartBytes += count;
    if (inPartBytes == expected.partBytes().get(partIndex)) {
      byte[] digest = part.finish();
      ofParts.update(digest, 0, digest.length);
      part = Hasher.digest("MD5");
      inPartBytes = 0;
      partIndex++;
    }
  }

  private void verify() {
    String plain = Text.hex(whole.finish());
    String found = partIndex == 0 ? plain : Text.hex(ofParts.finish()) + "-" + partIndex;
    if (!found.equalsIgnoreCase(expected.etag())) {
      throw new MillraceException(
          ErrorCode.DIGEST_MISMATCH,
          "its bytes have the ETag "
              + found
              + ", not "
              + expected.etag()
              + ": repair or remove this version at the source. If the ETags of that server are"
              + " not MD5s, add --ignore-etags");
    }
    md5 = plain;
  }

  @Override
  public void close() {
    source.close();
  }
}
