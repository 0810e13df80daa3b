package dev.millrace.instructions.sort;

import dev.millrace.instructions.sort.SortedPart.Sample;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Writes one task's sorted lines in a distributed merge sort. It also samples the lines at regular
/// intervals, so that the next stage can divide its merges into key ranges without reading them. A
/// sample holds the first *words* of a line's sort key, which is encoded as 64-bit numbers. Used by
/// a single task.
final class RunWriter implements LineSink {
  private final OutputStream output;
  private final byte[] buffer;
  private final LineOrder order;

  /// Whether repeated lines are stored once, with a count (see [CountedLines]).
  private final boolean counted;

  private final long sampleBytes;
  private final List<Sample> samples = new ArrayList<>();
  private LinePrefix lastSample = LinePrefix.NONE;
  private int bufferedBytes;
  private long writtenBytes;

  /// The size of the text that the lines so far represent. It differs from `writtenBytes` only if
  /// the lines are `counted`.
  private long textBytes;

  private long lines;

  /// The value of `textBytes` at which the next sample is due.
  private long nextSample;

  /// The length of the longest line, without its terminator.
  private int longest;

  /// @param buffer the output buffer
  /// @param sampleBytes the number of bytes between samples
  RunWriter(OutputStream output, byte[] buffer, LineOrder order, long sampleBytes) {
    this.output = output;
    this.buffer = buffer;
    this.order = order;
    this.counted = order.skippedBytes() == CountedLines.COUNT_BYTES;
    this.sampleBytes = sampleBytes;
  }

  @Override
  public void line(byte[] bytes, int start, int end) throws IOException {
    if (textBytes >= nextSample) {
      sample(bytes, start);
    }
    int length = end - start;
    longest = Math.max(longest, length - 1);
    if (length > buffer.length - bufferedBytes) {
      flush();
    }
    if (length > buffer.length) {
      output.write(bytes, start, length);
    } else {
      System.arraycopy(bytes, start, buffer, bufferedBytes, length);
      bufferedBytes += length;
    }
    writtenBytes += length;
    textBytes += counted ? CountedLines.textBytes(bytes, start, end) : length;
    lines++;
  }

  /// Records a sample of the line's key. After the first sample, only enough words are kept to
  /// distinguish the key from the previous one sampled, and a key that can't be distinguished is
  /// skipped.
  private void sample(byte[] bytes, int start) {
    nextSample = textBytes + sampleBytes;
    LinePrefix line = order.prefix(bytes, start, SortedPart.MAX_WORDS);
    int shared = line.commonWordCount(lastSample);
    if (samples.isEmpty()) {
      samples.add(new Sample(writtenBytes, line, textBytes));
    } else if (shared < line.length()) {
      samples.add(new Sample(writtenBytes, line.first(shared + 1), textBytes));
    }
    lastSample = line;
  }

  long lines() {
    return lines;
  }

  private void flush() throws IOException {
    output.write(buffer, 0, bufferedBytes);
    bufferedBytes = 0;
  }

  /// Flushes the output, and returns a description of the lines that were written.
  ///
  /// @param group the index of the merge group that the lines belong to
  /// @param lastStart the start in `bytes` of the last line that was written, or of a line with an
  ///   equal key
  /// @return empty if no line was written
  Optional<SortedPart> finish(int group, byte[] bytes, int lastStart) throws IOException {
    flush();
    if (writtenBytes == 0) {
      return Optional.empty();
    }
    LinePrefix last = order.prefix(bytes, lastStart, SortedPart.MAX_WORDS);
    return Optional.of(new SortedPart(group, writtenBytes, longest, samples, last, textBytes));
  }
}
