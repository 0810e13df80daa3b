package dev.millrace.analysis.signal;

import dev.millrace.analysis.signal.WfdbHeader.Signal;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.util.List;

/// Reads the samples of a FLAC-compressed signal file in WFDB, PhysioNet's format for waveforms.
/// Each signal is a channel of the FLAC stream. The offset in the WFDB header is the number of
/// samples to skip at the start of each channel. The data is treated as ending at the first damaged
/// block, so the constructor decodes the whole file once to count the samples.
final class FlacSamples implements SampleInput {
  private final FlacDecoder decoder;
  private final int perFrame;
  private final long count;
  private final boolean damaged;
  private final int[] frame;
  private int positionInFrame;
  private int blockLength;
  private long positionInBlock;

  /// @throws UnreadableTableException if the file is not what the header describes
  FlacSamples(Source source, List<Signal> signals, int bufferBytes) {
    Signal first = signals.getFirst();
    this.decoder = new FlacDecoder(source, bufferBytes);
    this.perFrame = first.samplesPerFrame();
    if (decoder.channels() != signals.size()
        || decoder.bits() > first.format().bits()
        || signals.stream().anyMatch(signal -> signal.samplesPerFrame() != perFrame)) {
      throw new UnreadableTableException(
          source.name(),
          "its %s channels of %s bits are not the signals that the header describes"
              .formatted(decoder.channels(), decoder.bits()),
          "correct the header");
    }
    long stored = 0;
    FlacDecoder counter = new FlacDecoder(source, bufferBytes);
    for (int length; (length = counter.nextBlock()) > 0; ) {
      stored += length;
    }
    this.count = Math.max(0, stored - first.offset()) * signals.size();
    this.damaged = counter.damaged();
    this.frame = new int[perFrame * signals.size()];
    this.positionInFrame = frame.length;
    this.positionInBlock = first.offset();
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean damaged() {
    return damaged;
  }

  @Override
  public int next() {
    if (positionInFrame == frame.length) {
      readFrame();
      positionInFrame = 0;
    }
    return frame[positionInFrame++];
  }

  /// Fills the next WFDB frame, which holds `perFrame` samples of the first signal, then as many of
  /// the second, and so on. Frames are unrelated to FLAC blocks, so a frame may span two blocks.
  private void readFrame() {
    for (int i = 0; i < perFrame; i++, positionInBlock++) {
      // The position starts at the header's offset, so the first call may skip several blocks.
      while (positionInBlock >= blockLength) {
        positionInBlock -= blockLength;
        blockLength = decoder.nextBlock();
      }
      for (int channel = 0; channel < decoder.channels(); channel++) {
        frame[channel * perFrame + i] = decoder.sample(channel, (int) positionInBlock);
      }
    }
  }
}
