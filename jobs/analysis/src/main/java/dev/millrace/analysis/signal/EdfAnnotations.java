package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.tables.Source;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the annotation signals of an EDF+ or BDF+ file. Such a file is a series of *data records*,
/// each holding all signals for a fixed period. An annotation signal holds text instead of samples:
/// first the record's start time (its *onset*), and then any events, such as sleep stages.
///
/// Reading is fastest if the data records are requested in order. Not thread-safe.
final class EdfAnnotations {
  private static final int BUFFER_BYTES = 1 << 18;
  private static final Pattern ONSET = Pattern.compile("([-+]\\d+(?:\\.\\d*)?)[\\x14\\x15]");

  private final Source source;
  private final EdfHeader header;
  private final long recordBytes;
  private byte[] buffer = new byte[0];
  private long bufferPosition;

  EdfAnnotations(Source source, EdfHeader header) {
    this.source = source;
    this.header = header;
    this.recordBytes = header.recordBytes();
  }

  /// Returns the number of complete data records in the file, or 0 if it has no annotation signals.
  long records() {
    boolean any =
        header.signals().stream().anyMatch(one -> one.isAnnotations() && one.samples() > 0);
    return any ? (source.sizeBytes() - header.bytes()) / recordBytes : 0;
  }

  /// Returns the onset of a data record in seconds after the header's start time, or NaN. Records
  /// are numbered from 0.
  double onset(long record) {
    Matcher onset = ONSET.matcher(readAnnotationText(record));
    double seconds = onset.lookingAt() ? Double.parseDouble(onset.group(1)) : Double.NaN;
    return Math.abs(seconds) <= SignalReader.MAX_SECONDS ? seconds : Double.NaN;
  }

  /// Returns the annotations of a data record, with their times relative to `originSeconds`.
  List<Annotation> of(long record, double originSeconds) {
    return Annotation.parse(readAnnotationText(record), originSeconds);
  }

  private String readAnnotationText(long record) {
    StringBuilder lists = new StringBuilder();
    long position = header.bytes() + record * recordBytes;
    for (EdfHeader.Signal signal : header.signals()) {
      int length = signal.samples() * header.sampleBytes();
      if (signal.isAnnotations()) {
        if (position < bufferPosition || position + length > bufferPosition + buffer.length) {
          buffer = source.bytes(position, Math.max(length, BUFFER_BYTES));
          bufferPosition = position;
        }
        lists.append(new String(buffer, (int) (position - bufferPosition), length, UTF_8));
        lists.append('\0');
      }
      position += length;
    }
    return lists.toString();
  }
}
