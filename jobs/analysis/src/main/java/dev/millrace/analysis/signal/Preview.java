package dev.millrace.analysis.signal;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// Collects 30 seconds of samples from some channels of a recording, so that `ChannelRoles` can
/// tell ECG leads, vital signs and other waveforms apart. Each channel's samples start where its
/// value first changes, because sensors are often attached after the recording starts.
final class Preview implements SignalReader.Frames {
  private static final double SECONDS = 30;

  /// Reading stops at this time in the recording, even if some channels still lack samples.
  private static final double LONGEST_WAIT_SECONDS = 3600;

  /// The maximum number of samples to collect, across all channels.
  private static final int MAX_SAMPLES = 1 << 21;

  private final Sampled[] channels;
  private int incompleteChannels;
  private double seconds;

  /// One channel's samples. `samples` has length 0 for a channel that wasn't requested. `first` is
  /// the channel's first value that isn't missing, and collecting starts when a value differs from
  /// it.
  private static final class Sampled {
    final int perFrame;
    final double[] samples;
    double first = Double.NaN;
    int count;

    Sampled(int perFrame, int capacity) {
      this.perFrame = perFrame;
      this.samples = new double[capacity];
    }
  }

  /// Reads the channels with these indexes.
  Preview(SignalReader reader, List<Integer> channelIndexes) throws IOException {
    List<Channel> all = reader.channels();
    this.channels = new Sampled[all.size()];
    for (int i = 0; i < channels.length; i++) {
      int perFrame = all.get(i).samplesPerFrame();
      int count = (int) Math.ceil(SECONDS * perFrame * reader.framesPerSecond());
      channels[i] =
          new Sampled(
              perFrame,
              channelIndexes.contains(i)
                  ? Math.min(count, MAX_SAMPLES / channelIndexes.size())
                  : 0);
    }
    this.incompleteChannels = channelIndexes.size();
    if (incompleteChannels > 0) {
      reader.read(this);
    }
  }

  /// Returns the samples collected for a channel, without missing values. The result is empty if
  /// the channel's value never changed.
  double[] samples(int channel) {
    return Arrays.copyOf(channels[channel].samples, channels[channel].count);
  }

  /// Receives one frame, which holds `perFrame` samples of each channel, one channel after another.
  @Override
  public void frame(double frameSeconds, double[] values) {
    seconds = frameSeconds;
    int start = 0;
    for (Sampled channel : channels) {
      for (int i = 0; i < channel.perFrame && channel.count < channel.samples.length; i++) {
        add(channel, values[start + i]);
      }
      start += channel.perFrame;
    }
  }

  private void add(Sampled channel, double value) {
    channel.first = Double.isNaN(channel.first) ? value : channel.first;
    if (!Double.isNaN(value) && (channel.count > 0 || value != channel.first)) {
      channel.samples[channel.count++] = value;
      incompleteChannels -= channel.count == channel.samples.length ? 1 : 0;
    }
  }

  @Override
  public boolean wantsMore() {
    return incompleteChannels > 0 && seconds < LONGEST_WAIT_SECONDS;
  }

  @Override
  public void reject(long count, String reason, String place) {}
}
