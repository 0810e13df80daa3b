package dev.millrace.analysis.signal;

/// Reads the samples of an uncompressed WFDB (PhysioNet waveform) signal file. [WfdbFormat]
/// describes the bit layout of each format.
final class PackedSamples implements SampleInput {
  private final ByteInput bytes;
  private final WfdbFormat format;
  private final long count;

  /// Some formats pack two or three samples together. This holds the unread samples of the current
  /// group, with the next one in the lowest bits.
  private int group;

  private int samplesLeftInGroup;

  PackedSamples(ByteInput bytes, WfdbFormat format) {
    this.bytes = bytes;
    this.format = format;
    long size = bytes.remaining();
    // `SPLIT_TRIPLES` stores three samples in two 16-bit words, and `TRIPLES` three in four bytes.
    // The complete samples of a partial group at the end of the file are counted too.
    this.count =
        switch (format) {
          case SPLIT_TRIPLES -> size / 2 * 3 / 2;
          case TRIPLES -> size * 3 / 4;
          default -> size * Byte.SIZE / format.bits();
        };
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public int next() {
    return switch (format) {
      case DIFFERENCES, BITS_24, BITS_32 -> bytes.readSigned(format.bits() / Byte.SIZE);
      case BITS_16 -> bytes.readSigned(2);
      case HIGH_BYTE_FIRST -> Short.reverseBytes((short) bytes.readSigned(2));
      case OFFSET_8 -> bytes.next() + Byte.MIN_VALUE;
      case OFFSET_16 -> (bytes.readSigned(2) & 0xffff) + Short.MIN_VALUE;
      case PAIRS, SPLIT_TRIPLES, TRIPLES -> nextOfGroup();
      case NONE, FLAC_8, FLAC_16, FLAC_24 -> throw new IllegalStateException("bug: " + format);
    };
  }

  @Override
  public void read(int[] samples, int wanted) {
    // Copy any buffered 16-bit samples in bulk, and then read the rest one at a time.
    for (int i = format == WfdbFormat.BITS_16 ? bytes.readShorts(samples, wanted) : 0;
        i < wanted;
        i++) {
      samples[i] = next();
    }
  }

  private int nextOfGroup() {
    if (samplesLeftInGroup == 0) {
      readGroup();
    }
    // Extract the lowest sample. Shifting it to the top and back extends its sign.
    int unused = Integer.SIZE - format.bits();
    int sample = (group << unused) >> unused;
    group >>= format.bits();
    samplesLeftInGroup--;
    return sample;
  }

  /// Reads two 12-bit samples from three bytes, or three 10-bit samples from four bytes. `PAIRS`
  /// and `SPLIT_TRIPLES` store the last sample in two separate pieces, which are joined here.
  private void readGroup() {
    samplesLeftInGroup = format == WfdbFormat.PAIRS ? 2 : 3;
    int word = bytes.readSigned(samplesLeftInGroup + 1);
    group =
        switch (format) {
          case PAIRS -> bits(word, 0, 12) | (bits(word, 16, 8) << 12) | (bits(word, 12, 4) << 20);
          case SPLIT_TRIPLES ->
              bits(word, 1, 10)
                  | (bits(word, 17, 10) << 10)
                  | (bits(word, 11, 5) << 20)
                  | (bits(word, 27, 5) << 25);
          default -> word;
        };
  }

  private static int bits(int word, int from, int count) {
    return (word >>> from) & ((1 << count) - 1);
  }
}
