package dev.millrace.analysis.signal;

import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.signal.WfdbHeader.Segment;
import dev.millrace.analysis.signal.WfdbHeader.Signal;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Reads a record in PhysioNet's WFDB format, and delivers it as frames (the samples of all
/// channels for one sampling period). A record may consist of several consecutive segments, each
/// with its own header.
///
/// The channels are all the signals that any of the headers lists. A segment may lack some of them,
/// and may have its own order and gains. A gain is the number of stored steps per physical unit. A
/// segment named `~` (`NO_SAMPLES_NAME`) is a gap in the recording.
final class WfdbReader implements SignalReader {
  /// The total buffer size, shared by all files that are read at the same time.
  private static final int BUFFER_BYTES = 1 << 20;

  private static final int BATCH_FRAMES = 1024;

  /// Identifies a signal across segments, even if names repeat. For example, the second signal
  /// named `ECG` in a header is `("ECG", 2)`.
  private record Key(String name, int occurrence) {}

  private final Recording recording;
  private final Consumer<String> warnings;
  private final WfdbHeader header;
  private final Map<Key, Channel> channels = new LinkedHashMap<>();

  /// The index of each channel's first sample within a frame.
  private final Map<Key, Integer> frameOffsets = new HashMap<>();

  private final Set<Key> channelsWithSamples = new HashSet<>();

  /// The number of samples in a frame. A channel with a higher rate has several in each frame.
  private int frameSamples;

  /// @throws UnreadableTableException if a header is missing or wrong
  WfdbReader(Recording recording, Consumer<String> warnings) {
    this.recording = recording;
    this.warnings = warnings;
    this.header = WfdbHeader.read(recording.main());
    addChannels(header);
    double seconds = 0;
    for (Segment segment : header.segments()) {
      seconds += segment.frames() / header.hertz();
      if (!segment.name().equals(WfdbHeader.NO_SAMPLES_NAME)) {
        addChannels(segmentHeader(segment));
      }
    }
    if (channels.isEmpty()) {
      throw new UnreadableTableException(
          header.file(), "it has no signal", "give a record with signals");
    }
    if (seconds > MAX_SECONDS) {
      throw new UnreadableTableException(
          header.file(), "it is longer than 30 years", "correct the header");
    }
  }

  @Override
  public List<Channel> channels() {
    return List.copyOf(channels.values());
  }

  @Override
  public double framesPerSecond() {
    return header.hertz();
  }

  @Override
  public RecordingClock clock() {
    return new RecordingClock(header.start());
  }

  @Override
  public void read(Frames frames) throws IOException {
    double[] frame = new double[frameSamples];
    if (header.segments().isEmpty()) {
      read(header, /* first= */ 0, header.frames(), frame, frames);
    }
    long first = 0;
    for (Segment segment : header.segments()) {
      if (frames.wantsMore()
          && segment.frames() > 0
          && !segment.name().equals(WfdbHeader.NO_SAMPLES_NAME)) {
        read(segmentHeader(segment), first, segment.frames(), frame, frames);
      }
      first += segment.frames();
    }
  }

  /// Reads one segment, or the whole record if it has no segments.
  ///
  /// @param first the index of the segment's first frame in the record
  /// @param declared how many frames the segment should have; 0 if that is not known
  /// @param frame a reusable buffer for one frame
  /// @param frames the receiver of the frames
  private void read(WfdbHeader segment, long first, long declared, double[] frame, Frames frames)
      throws IOException {
    WfdbFile[] files = open(segment).toArray(WfdbFile[]::new);
    if (files.length == 0) {
      return;
    }
    WfdbFile shortest = files[0];
    long maxStoredFrames = 0;
    for (WfdbFile file : files) {
      shortest = file.storedFrames() < shortest.storedFrames() ? file : shortest;
      maxStoredFrames = Math.max(maxStoredFrames, file.storedFrames());
    }
    // Without a declared length, the longest file shows how long the segment should be. Reading
    // stops at the end of the shortest file, and any remainder is reported as missing below.
    long expected = declared > 0 ? declared : maxStoredFrames;
    long count = Math.min(expected, shortest.storedFrames());
    if (count / header.hertz() > MAX_SECONDS) {
      throw new UnreadableTableException(
          segment.file(), "it is longer than 30 years", "correct the header");
    }
    // Channels that this segment lacks keep the value NaN.
    Arrays.fill(frame, Double.NaN);
    for (WfdbFile file : files) {
      file.begin(count, frame);
      if (file.damaged()) {
        warnings.accept(
            "%s can't be decoded after %s frames: copy it again"
                .formatted(file.name(), file.storedFrames()));
      }
    }
    if (!deliverFrames(files, first, count, frame, frames)) {
      return;
    }
    if (count < expected) {
      String place = "%s ends after %s of %s frames".formatted(shortest.name(), count, expected);
      warnings.accept(place + ": copy the whole file again");
      frames.reject(expected - count, "the file is truncated", place);
    } else if (declared > 0) {
      Arrays.stream(files).forEach(file -> warnOfMismatches(file, declared));
    }
  }

  /// Delivers `count` frames from the files to `frames`, in batches. Returns false if the receiver
  /// asked to stop before the end.
  ///
  /// The fast way (`plain`) reads a whole batch into one array per channel. It requires one sample
  /// per frame in every channel, and files with a simple encoding. Otherwise, the frames are read
  /// one at a time.
  private boolean deliverFrames(
      WfdbFile[] files, long first, long count, double[] frame, Frames frames) throws IOException {
    boolean plain =
        frameSamples == channels.size() && Arrays.stream(files).allMatch(WfdbFile::hasPlainFrames);
    double[] seconds = new double[(int) Math.min(BATCH_FRAMES, count)];
    double[][] columns = new double[plain ? frameSamples : 0][seconds.length];
    Arrays.stream(columns).forEach(column -> Arrays.fill(column, Double.NaN));
    for (long i = 0; i < count; i += BATCH_FRAMES) {
      if (!frames.wantsMore()) {
        return false;
      }
      int length = (int) Math.min(BATCH_FRAMES, count - i);
      if (plain) {
        for (WfdbFile file : files) {
          file.readColumns(columns, length);
        }
        fillTimes(seconds, (double) (first + i), header.hertz());
        frames.frames(seconds, columns, length);
      } else {
        deliverSingleFrames(files, first + i, length, frame, frames);
      }
    }
    return true;
  }

  private static void fillTimes(double[] seconds, double first, double hertz) {
    for (int row = 0; row < seconds.length; row++) {
      seconds[row] = (first + row) / hertz;
    }
  }

  private void deliverSingleFrames(
      WfdbFile[] files, long first, int count, double[] frame, Frames frames) throws IOException {
    for (int i = 0; i < count; i++) {
      for (WfdbFile file : files) {
        file.read(frame);
      }
      frames.frame((first + i) / header.hertz(), frame);
    }
  }

  private void warnOfMismatches(WfdbFile file, long declared) {
    for (String name : file.signalsWithWrongChecksum()) {
      warnings.accept(
          "%s: the samples of %s do not match the checksum in the header: the file may be damaged"
              .formatted(file.name(), name));
    }
    // Formats that pack samples in pairs or triples may add up to two samples of padding.
    if (file.storedFrames() > declared + 2) {
      warnings.accept(
          "%s has %s frames, but only the %s that the header declares were read"
              .formatted(file.name(), file.storedFrames(), declared));
    }
  }

  /// Opens the signal files of a segment. A signal's *skew* is the number of frames in the file
  /// before its first sample. A `WfdbFile` can only read signals with the same skew, so a file is
  /// opened once for each skew.
  private List<WfdbFile> open(WfdbHeader segment) {
    List<Signal> signals = segment.signals();
    List<Key> keys = keys(signals);
    Map<String, List<Integer>> byFile = new LinkedHashMap<>();
    for (int i = 0; i < signals.size(); i++) {
      if (signals.get(i).format() != WfdbFormat.NONE
          && !signals.get(i).file().equals(WfdbHeader.NO_SAMPLES_NAME)) {
        byFile.computeIfAbsent(signals.get(i).file(), _ -> new ArrayList<>()).add(i);
      }
    }
    // The buffer is divided among the readers: one for each combination of file and skew.
    long passes = signals.stream().map(one -> one.file() + " " + one.skew()).distinct().count();
    List<WfdbFile> files = new ArrayList<>();
    byFile.forEach((name, indexes) -> {
      List<Signal> stored = indexes.stream().map(signals::get).toList();
      if (stored.stream().map(Signal::format).distinct().count() > 1) {
        throw new UnreadableTableException(
            segment.file(), name + " has two formats", "correct the header");
      }
      for (int skew : stored.stream().mapToInt(Signal::skew).distinct().toArray()) {
        // Where each of the file's signals goes in a frame, or -1 if this reader is to skip it.
        int[] offsetsInFrame =
            indexes.stream()
                .mapToInt(i ->
                    signals.get(i).skew() == skew ? frameOffsets.getOrDefault(keys.get(i), -1) : -1)
                .toArray();
        files.add(
            new WfdbFile(sibling(name), stored, offsetsInFrame, (int) (BUFFER_BYTES / passes)));
      }
    });
    return files;
  }

  /// Adds a header's signals to the channels. A signal that an earlier segment also has must keep
  /// its rate and unit, and its channel gets the finer of the two resolutions.
  private void addChannels(WfdbHeader segment) {
    List<Key> keys = keys(segment.signals());
    for (int i = 0; i < keys.size(); i++) {
      Signal signal = segment.signals().get(i);
      double resolution = 1 / Math.abs(signal.gain());
      Channel existing = channels.get(keys.get(i));
      // A record may begin with a layout segment, which declares the signals but stores no samples
      // (format `NONE`) and often gives no gain. The unit is therefore taken from the first segment
      // that has samples.
      boolean firstWithSamples =
          signal.format() != WfdbFormat.NONE && channelsWithSamples.add(keys.get(i));
      if (firstWithSamples && signal.unit().equals(Channel.ADC_UNIT)) {
        warnings.accept(
            signal.name()
                + " is uncalibrated, because its gain is 0 or missing: its values are steps of the converter");
      }
      if (existing == null) {
        frameOffsets.put(keys.get(i), frameSamples);
        frameSamples += signal.samplesPerFrame();
      } else if (existing.samplesPerFrame() != signal.samplesPerFrame()
          || !(firstWithSamples || existing.unit().equalsIgnoreCase(signal.unit()))) {
        throw new UnreadableTableException(
            segment.file(),
            signal.name() + " has another rate or unit than in the segments before",
            "analyse the segments one by one");
      } else {
        resolution = Math.min(resolution, existing.resolution());
      }
      channels.put(
          keys.get(i),
          new Channel(signal.name(), signal.unit(), signal.samplesPerFrame(), resolution));
      if (channels.size() > MAX_CHANNELS || frameSamples > MAX_FRAME_SAMPLES) {
        throw new UnreadableTableException(
            segment.file(),
            "it has more than %s signals or %s samples in a frame"
                .formatted(MAX_CHANNELS, MAX_FRAME_SAMPLES),
            "store fewer signals in a record");
      }
    }
  }

  private static List<Key> keys(List<Signal> signals) {
    Map<String, Integer> seen = new HashMap<>();
    List<Key> keys = new ArrayList<>();
    for (Signal signal : signals) {
      keys.add(new Key(signal.name(), seen.merge(signal.name(), 1, Integer::sum)));
    }
    return keys;
  }

  /// Reads a segment's own header. It must not have segments itself, and must agree with the main
  /// header on the rate and, if it gives one, on the length.
  private WfdbHeader segmentHeader(Segment segment) {
    WfdbHeader found = WfdbHeader.read(sibling(segment.name() + ".hea"));
    if (!found.segments().isEmpty()
        || Math.abs(found.hertz() / header.hertz() - 1) > 1e-6
        || (found.frames() > 0 && found.frames() != segment.frames())) {
      throw new UnreadableTableException(
          found.file(),
          "it is not a segment of the rate and length that " + header.file() + " declares",
          "correct one of the headers");
    }
    return found;
  }

  private Source sibling(String name) {
    return recording
        .sibling(name)
        .orElseThrow(() ->
            new UnreadableTableException(
                header.file(), "it needs the file " + name, "put that file into the same folder"));
  }
}
