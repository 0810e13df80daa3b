package dev.millrace.analysis.signal;

import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.signal.EdfHeader.Signal;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reads recordings in the European Data Format (EDF and EDF+) and its 24-bit variant (BDF and
/// BDF+). Each data record in the file becomes one *frame*, which holds the samples of all channels
/// for a fixed period.
///
/// Each usable *signal* of the file becomes a channel. EDF+ also has annotation signals, which hold
/// text instead of samples, including each data record's start time (its *onset*). In a
/// discontinuous file (EDF+D), there can be gaps between the records.
final class EdfReader implements SignalReader {
  private static final int BUFFER_BYTES = 1 << 20;

  private final Source source;
  private final Consumer<String> warnings;
  private final EdfHeader header;
  private final List<Channel> channels = new ArrayList<>();

  private final EdfAnnotations annotations;

  /// The start time of the first data record that states one, in seconds after the header's start
  /// time. It becomes second 0 of the recording.
  private double firstOnset = Double.NaN;

  /// @throws UnreadableTableException if the header is wrong, or no signal can be used
  EdfReader(Source source, Consumer<String> warnings) {
    this.source = source;
    this.warnings = warnings;
    this.header = EdfHeader.read(source);
    this.annotations = new EdfAnnotations(source, header);
    for (Signal signal : header.signals()) {
      if (isUsed(signal)) {
        channels.add(
            new Channel(signal.label(), signal.unit(), signal.samples(), Math.abs(signal.step())));
      } else if (!signal.isAnnotations()) {
        String why = signal.samples() == 0 ? "it has no samples" : "its range is empty";
        warnings.accept("the channel " + signal.label() + " was skipped: " + why);
      }
    }
    // A continuous file takes its start time from its first record only. In a discontinuous file,
    // skip any records that state no time, for which `onset` returns NaN.
    long recordsToSearch =
        Math.min(annotations.records(), header.discontinuous() ? Long.MAX_VALUE : 1);
    for (long record = 0; record < recordsToSearch && Double.isNaN(firstOnset); record++) {
      firstOnset = annotations.onset(record);
    }
    firstOnset = Double.isNaN(firstOnset) ? 0 : firstOnset;
    // A file that has only annotations is accepted without channels.
    if (!header.signals().stream().allMatch(Signal::isAnnotations)) {
      checkSignals();
    }
  }

  private void checkSignals() {
    if (channels.isEmpty()) {
      throw badRecording(
          "it has no signal with samples and a range", "give the file with the signals");
    }
    double seconds = header.recordSeconds();
    // A record must last at least a microsecond, and the whole recording at most `MAX_SECONDS`. The
    // negated form also rejects NaN.
    if (!(seconds >= 1e-6 && seconds * Math.max(1, storedRecords()) <= MAX_SECONDS)) {
      throw badRecording(
          "the duration of its data records is not valid", "export the recording again");
    }
    if (header.discontinuous() && header.signals().stream().noneMatch(Signal::isAnnotations)) {
      throw badRecording(
          "it is EDF+D, but no annotations give its times", "export the recording again");
    }
  }

  @Override
  public List<Channel> channels() {
    return channels;
  }

  @Override
  public double framesPerSecond() {
    return 1 / header.recordSeconds();
  }

  @Override
  public RecordingClock clock() {
    long micros = Math.round(firstOnset * 1e6);
    return new RecordingClock(header.start().map(start -> start.plusNanos(micros * 1000)));
  }

  @Override
  public void readAnnotations(AnnotationTable table) throws IOException {
    for (long record = 0, count = annotations.records(); record < count; record++) {
      for (Annotation annotation : annotations.of(record, firstOnset)) {
        table.add(annotation);
      }
    }
  }

  @Override
  public void read(Frames frames) throws IOException {
    // If the header gives no number of records, derive it from the size of the file.
    long expected =
        header.records() > 0
            ? header.records()
            : Math.ceilDiv(source.sizeBytes() - header.bytes(), header.recordBytes());
    long count = Math.min(expected, storedRecords());
    ByteInput input = new ByteInput(source, header.bytes(), BUFFER_BYTES);
    double[] frame = new double[channels.stream().mapToInt(Channel::samplesPerFrame).sum()];
    int maxSamplesPerFrame =
        channels.stream().mapToInt(Channel::samplesPerFrame).max().orElseThrow();
    double tolerance = header.recordSeconds() / maxSamplesPerFrame / 2;
    // A *run* is a series of records without a gap. In a discontinuous file, each record states its
    // own time. The run continues if that time is within `tolerance` (half a sample of the fastest
    // channel) of the previous record's end. A later time starts a new run, and an earlier one is
    // rejected. `record` counts from 1 for the messages, whereas `onset` counts from 0.
    double runStartSeconds = 0;
    long runRecords = 0;
    for (long record = 1; record <= count && frames.wantsMore(); record++) {
      readRecord(input, frame);
      double expectedSeconds = runStartSeconds + runRecords * header.recordSeconds();
      double seconds =
          header.discontinuous() ? annotations.onset(record - 1) - firstOnset : expectedSeconds;
      if (Double.isNaN(seconds)) {
        frames.reject(/* count= */ 1, "the data record has no time", "data record " + record);
      } else if (seconds < expectedSeconds - tolerance) {
        frames.reject(
            1, "the data record begins before the last one ends", "data record " + record);
      } else if (seconds > expectedSeconds + tolerance) {
        runStartSeconds = seconds;
        runRecords = 1;
        frames.frame(seconds, frame);
      } else {
        runRecords++;
        frames.frame(expectedSeconds, frame);
      }
    }
    if (count < expected) {
      String place =
          "%s ends after %s of %s data records".formatted(source.name(), count, expected);
      warnings.accept(place + ": copy the whole file again");
      frames.reject(expected - count, "the file is truncated", place);
    } else if (source.sizeBytes() > header.bytes() + count * header.recordBytes()) {
      warnings.accept(
          "%s goes on after the %s data records that its header declares: the rest was not read"
              .formatted(source.name(), count));
    }
  }

  /// Reads one data record into `frame`, skipping the unused signals. The stored integers are
  /// converted linearly to physical units, in which `step` is the size of one integer step.
  private void readRecord(ByteInput input, double[] frame) {
    int at = 0;
    for (Signal signal : header.signals()) {
      boolean used = isUsed(signal);
      double step = signal.step();
      for (int i = 0; i < signal.samples(); i++) {
        int sample = input.readSigned(header.sampleBytes());
        if (used) {
          frame[at++] = (sample - signal.digitalMin()) * step + signal.physicalMin();
        }
      }
    }
  }

  /// The number of complete data records in the file, whatever its header declares.
  private long storedRecords() {
    return (source.sizeBytes() - header.bytes()) / header.recordBytes();
  }

  private static boolean isUsed(Signal signal) {
    return !signal.isAnnotations() && signal.samples() > 0 && signal.hasRange();
  }

  private UnreadableTableException badRecording(String why, String remedy) {
    return new UnreadableTableException(source.name(), why, remedy);
  }
}
