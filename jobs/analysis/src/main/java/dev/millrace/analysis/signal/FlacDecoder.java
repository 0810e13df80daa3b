package dev.millrace.analysis.signal;

import static dev.millrace.analysis.signal.FlacBits.require;

import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.util.Arrays;
import java.util.zip.DataFormatException;

/// Decodes a FLAC stream (RFC 9639) of up to 24 bits, one block at a time. WFDB (PhysioNet)
/// recordings may use FLAC to compress their signals. Not thread-safe.
///
/// Each block of samples is stored as a *frame*, with one *subframe* per channel. A subframe
/// usually holds a *predictor*, which estimates each sample as a weighted sum of the preceding
/// ones, and the *residuals*, which are the errors of those estimates.
///
/// The reference library isn't used, because it is native code that would parse untrusted files
/// inside the node.
final class FlacDecoder {
  /// The ASCII bytes of `fLaC`.
  private static final int MAGIC = 0x664c6143;

  private static final int STREAM_INFO_BYTES = 34;

  /// The 15 bits with which every frame starts.
  private static final int SYNC = 0x7ffc;

  // Channel assignment codes for a stereo pair in which one channel (the "side") is stored as the
  // difference between the two.
  private static final int LEFT_SIDE = 8;
  private static final int SIDE_RIGHT = 9;
  private static final int MID_SIDE = 10;

  // Subframe types. `CONSTANT` stores one value for all samples, and `VERBATIM` stores each sample.
  // Type `FIXED + n` uses `FIXED_PREDICTORS[n]`. Type `LINEAR + n`, for n from 1 to 32, uses a
  // predictor whose n weights are stored in the subframe.
  private static final int CONSTANT = 0;
  private static final int VERBATIM = 1;
  private static final int FIXED = 8;
  private static final int LINEAR = 31;

  /// The weights of the predictors that the format defines, indexed by *order*, the number of
  /// preceding samples used. The nearest sample comes first: `{2, -1}` is `2 * s[i-1] - s[i-2]`.
  private static final int[][] FIXED_PREDICTORS = {{}, {1}, {2, -1}, {3, -3, 1}, {4, -6, 4, -1}};

  /// Limits memory use: a stream is rejected if its blocks have more than this many samples per
  /// byte of the read buffer.
  private static final int SAMPLES_PER_BUFFER_BYTE = 8;

  private final FlacBits in;

  /// The number of bits per sample.
  private final int bits;

  /// The samples of the current block, indexed by channel and then by position.
  private final int[][] block;

  /// The number of samples per channel in the current block.
  private int length;

  private boolean damaged;

  /// @throws UnreadableTableException if the file does not begin as FLAC does
  FlacDecoder(Source source, int bufferBytes) {
    this.in = new FlacBits(new ByteInput(source, 0, bufferBytes));
    try {
      require(in.unsigned(32) == MAGIC);
      // Each metadata block starts with a "last block" flag (1 bit), a type (7 bits) and a length
      // (24 bits). The first must be STREAMINFO, whose type is 0, so the 31 bits equal its length.
      boolean last = in.unsigned(1) == 1;
      require(in.unsigned(31) == STREAM_INFO_BYTES);
      in.skipBytes(2); // Skip the minimum block size.
      int maxBlockLength = in.unsigned(16);
      in.skipBytes(6); // Skip the minimum and maximum frame sizes.
      in.unsigned(20); // Skip the sampling rate, which WFDB does not use.
      int channels = in.unsigned(3) + 1;
      this.bits = in.unsigned(5) + 1;
      require(channels * maxBlockLength <= SAMPLES_PER_BUFFER_BYTE * bufferBytes);
      this.block = new int[channels][maxBlockLength];
      // Skip the number of samples (36 bits) and their MD5 (16 bytes).
      in.unsigned(4);
      in.skipBytes(20);
      // Skip the other metadata blocks. The top bit of a block's first byte marks the last one.
      while (!last) {
        last = in.unsigned(8) >= 0x80;
        in.skipBytes(in.unsigned(24));
      }
    } catch (DataFormatException _) {
      throw new UnreadableTableException(
          source.name(),
          "it has no FLAC header that can be used",
          "copy it again, or correct the format in the record's header");
    }
  }

  int channels() {
    return block.length;
  }

  int bits() {
    return bits;
  }

  /// Whether decoding has stopped before the end of the file.
  boolean damaged() {
    return damaged;
  }

  int sample(int channel, int index) {
    return block[channel][index];
  }

  /// Decodes the next block, and returns the number of samples per channel. Returns 0 at the end of
  /// the file, or if the block is damaged.
  int nextBlock() {
    if (in.atEnd()) {
      return 0;
    }
    try {
      int assignment = readHeader();
      // The index of the side (difference) channel, or -1 if the channels are independent. Its
      // samples need one extra bit.
      int side = assignment < LEFT_SIDE ? -1 : assignment == SIDE_RIGHT ? 0 : 1;
      for (int channel = 0; channel < block.length; channel++) {
        readSubframe(block[channel], channel == side ? bits + 1 : bits);
      }
      in.endFrame();
      if (side >= 0) {
        restorePair(assignment, block[0], block[1]);
      }
      return length;
    } catch (DataFormatException _) {
      damaged = true;
      return 0;
    }
  }

  /// Reads a frame header. Sets `length`, and returns the channel assignment code.
  private int readHeader() throws DataFormatException {
    in.beginFrame();
    require(in.unsigned(16) >> 1 == SYNC);
    int lengthCode = in.unsigned(4);
    int rateCode = in.unsigned(4);
    int assignment = in.unsigned(4);
    in.unsigned(4); // Skip the sample size, which is known from the stream header.
    // Skip the frame number, which has a variable-length encoding like that of UTF-8. If its first
    // byte starts with n one bits, n - 1 more bytes follow. For n = 0, nothing more is skipped.
    in.skipBytes(Integer.numberOfLeadingZeros(~(in.unsigned(8) << 24)) - 1);
    // Decode the block size as the RFC defines it. Code 0 is reserved, and is rejected below. For
    // codes 6 and 7, the size minus one follows in the header.
    length =
        switch (lengthCode) {
          case 0 -> 0;
          case 1 -> 192;
          case 2, 3, 4, 5 -> 144 << lengthCode;
          case 6 -> in.unsigned(8) + 1;
          case 7 -> in.unsigned(16) + 1;
          default -> 1 << lengthCode;
        };
    // Skip the sampling rate, which codes from 12 upward store in one or two extra bytes.
    in.skipBytes(rateCode < 12 ? 0 : rateCode == 12 ? 1 : 2);
    in.skipBytes(1); // Skip the header's CRC-8, because the frame's CRC-16 also covers the header.
    require(length > 0 && length <= block[0].length && assignment <= MID_SIDE);
    // A code below `LEFT_SIDE` is the number of independently stored channels, minus one.
    require(block.length == (assignment < LEFT_SIDE ? assignment + 1 : 2));
    return assignment;
  }

  /// Decodes one channel of the current block into `samples`. A subframe with a predictor of order
  /// n stores its first n samples as plain numbers, and the rest as residuals.
  ///
  /// @param fullBits the number of bits per sample in this channel
  private void readSubframe(int[] samples, int fullBits) throws DataFormatException {
    int type = in.unsigned(7);
    // "Wasted" bits are low bits that are zero in every sample, and so aren't stored.
    int wasted = in.unsigned(1) == 0 ? 0 : in.unary() + 1;
    require(wasted >= 0 && wasted < fullBits);
    int width = fullBits - wasted;
    if (type == CONSTANT) {
      Arrays.fill(samples, 0, length, in.signed(width));
    } else if (type == VERBATIM) {
      readPlain(samples, 0, length, width);
    } else if (type >= FIXED && type < FIXED + FIXED_PREDICTORS.length) {
      readPlain(samples, 0, type - FIXED, width);
      readPredicted(samples, FIXED_PREDICTORS[type - FIXED], /* shift= */ 0);
    } else {
      require(type > LINEAR && type < 64);
      int[] predictor = new int[type - LINEAR];
      readPlain(samples, 0, predictor.length, width);
      // The weights are fixed-point numbers of `precision` bits, with `shift` fractional bits.
      int precision = in.unsigned(4) + 1;
      int shift = in.unsigned(5);
      readPlain(predictor, 0, predictor.length, precision);
      readPredicted(samples, predictor, shift);
    }
    for (int i = 0; wasted > 0 && i < length; i++) {
      samples[i] <<= wasted;
    }
  }

  /// Reads signed numbers of `width` bits into `values`, from index `from` up to `to` (exclusive).
  private void readPlain(int[] values, int from, int to, int width) throws DataFormatException {
    require(to <= length);
    for (int i = from; i < to; i++) {
      values[i] = in.signed(width);
    }
  }

  /// Reads the residuals into `samples`, and then adds the predictor's estimate to each one.
  private void readPredicted(int[] samples, int[] predictor, int shift) throws DataFormatException {
    readResidual(samples, predictor.length);
    for (int i = predictor.length; i < length; i++) {
      long sum = 0;
      for (int back = 0; back < predictor.length; back++) {
        sum += (long) predictor[back] * samples[i - 1 - back];
      }
      samples[i] += (int) (sum >> shift);
    }
  }

  /// Reads the predictor's residuals into `samples`. The first `order` samples have no residuals,
  /// because they are stored as they are.
  ///
  /// The block is divided into equal partitions, each of which starts with a Rice parameter k. A
  /// residual is stored as its high bits in unary, followed by its k low bits. If all bits of the
  /// parameter are ones, the partition instead holds a 5-bit width followed by plain numbers.
  private void readResidual(int[] samples, int order) throws DataFormatException {
    int parameterBits = 4 + in.unsigned(2);
    int partitions = 1 << in.unsigned(4);
    int size = length / partitions;
    require(parameterBits <= 5 && length % partitions == 0 && size >= order);
    for (int end = size; end <= length; end += size) {
      int from = Math.max(order, end - size);
      int parameter = in.unsigned(parameterBits);
      if (parameter == (1 << parameterBits) - 1) {
        readPlain(samples, from, end, in.unsigned(5));
        continue;
      }
      for (int i = from; i < end; i++) {
        int zigzag = (in.unary() << parameter) | in.unsigned(parameter);
        // Restore the sign: 0, 1, 2, 3, 4 stand for 0, -1, 1, -2, 2.
        samples[i] = (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
  }

  /// Converts a stereo pair back to left (`first`) and right (`second`). The side channel is left
  /// minus right, and the mid channel is their mean, rounded down.
  private void restorePair(int assignment, int[] first, int[] second) {
    for (int i = 0; i < length; i++) {
      if (assignment == SIDE_RIGHT) {
        // left = side + right
        first[i] += second[i];
      } else {
        // `second` is the side channel. `first` is either already left, or is mid, in which case
        // left = mid + side / 2, rounded up. Then right = left - side.
        first[i] += assignment == MID_SIDE ? (second[i] + 1) >> 1 : 0;
        second[i] = first[i] - second[i];
      }
    }
  }
}
