package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.analysis.io.Recording;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// Blanks the parts of WFDB records and EDF files that are meant to describe the patient, so that a
/// recording can be analysed on a PC outside the cluster. The analysis does not use those parts.
/// File names and sizes, signal labels, and the start date and time are unchanged.
///
/// Both are formats for physiological signals such as an ECG. A WFDB record is a text header with
/// separate data files. An EDF file is a header followed by *data records*, each of which holds the
/// samples of one time interval.
public final class SignalRedaction {
  /// In an EDF header, the `patient` field takes bytes 8 to 87, and the `recording` field takes
  /// bytes 88 to 167.
  private static final int PATIENT_FROM = 8;

  private static final int RECORDING_FROM = 88;
  private static final int RECORDING_TO = 168;

  /// How many bytes at the start of an annotation signal are examined for an `ONSET`.
  private static final int ONSET_BYTES = 64;

  /// Matches the start of an EDF+ `recording` field, such as `Startdate 02-MAR-2002`. An `X` stands
  /// for an unknown date.
  private static final Pattern START_DATE = Pattern.compile("Startdate (?:X|\\d\\d-\\w{3}-\\d{4})");

  /// Matches the time at the start of an EDF+ annotation, such as `+12.5`, with the separator byte
  /// that follows it.
  private static final Pattern ONSET = Pattern.compile("[-+]\\d+(?:\\.\\d*)?[\\x14\\x15]");

  /// Matches a comment line in a WFDB header: a line whose first printable ASCII character is `#`.
  /// The pattern's parts are the start of a line, any spaces or other bytes outside `!` to `~`, the
  /// `#`, and the rest of the line.
  private static final Pattern COMMENT =
      Pattern.compile("(?<![^\\r\\n])[^!-~\\r\\n]*+#[^\\r\\n]*+");

  private SignalRedaction() {}

  /// Returns a recording's files with the EDF patient fields or the WFDB comments blanked.
  ///
  /// Returns empty if the recording can't be redacted. That is the case if one of the files is not
  /// part of the recording, or if an EDF file has annotations. Annotation text may name a person,
  /// but it can't be blanked because the analysis result needs it.
  ///
  /// @param files the recording's files, with the main file first
  /// @param maxRecords the maximum number of data records to search for annotations
  /// @throws UnreadableTableException if a header can't be read
  public static Optional<List<Source>> redact(List<Source> files, long maxRecords) {
    Source main = files.getFirst();
    List<String> parts = Signals.companionFileNames(Recording.of(files));
    if (!files.stream().skip(1).map(Source::name).allMatch(parts::contains)
        || (!Signals.isWfdb(main.name()) && hasAnnotations(main, maxRecords))) {
      return Optional.empty();
    }
    return Optional.of(
        Signals.isWfdb(main.name())
            ? files.stream()
                .map(file -> Signals.isWfdb(file.name()) ? withoutComments(file) : file)
                .toList()
            : List.of(new BlankedEdf(main, EdfHeader.read(main))));
  }

  private static boolean hasAnnotations(Source edf, long maxRecords) {
    var annotations = new EdfAnnotations(edf, EdfHeader.read(edf));
    return LongStream.range(0, Math.min(maxRecords, annotations.records()))
        .anyMatch(record -> !annotations.of(record, /* originSeconds= */ 0).isEmpty());
  }

  private static Source withoutComments(Source file) {
    WfdbHeader header = WfdbHeader.read(file);
    String text = new String(file.bytes(0, (int) file.sizeBytes()), ISO_8859_1);
    Source blanked =
        Source.of(
            file.name(),
            COMMENT
                .matcher(text)
                .replaceAll(it -> " ".repeat(it.group().length()))
                .getBytes(ISO_8859_1));
    // Blanking must not change the header's meaning. If it does, `COMMENT` and the parser disagree
    // about which lines are comments.
    if (!WfdbHeader.read(blanked).equals(header)) {
      throw new UnreadableTableException(
          file.name(), "its comments are not clear", "analyse it in the cluster");
    }
    return blanked;
  }

  /// A view of an EDF file that blanks bytes as they are read: the patient field, the recording
  /// field except for its start date, and the annotations except for each data record's time.
  /// Annotations are blanked because `redact` searches only the first `maxRecords` data records for
  /// them, so later records may still have some.
  private record BlankedEdf(Source file, EdfHeader header) implements Source {
    @Override
    public String name() {
      return file.name();
    }

    @Override
    public long sizeBytes() {
      return file.sizeBytes();
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) {
      int count = file.read(position, target, offset, length);
      var read = new Span(position, ByteBuffer.wrap(target, offset, count).slice());
      read.blank(PATIENT_FROM, RECORDING_FROM, ' ');
      if (position < RECORDING_TO) {
        read.blank(
            RECORDING_FROM + preservedPrefixLength(START_DATE, read, RECORDING_FROM, RECORDING_TO),
            RECORDING_TO,
            ' ');
      }
      // The header is followed by data records of equal size. Each holds samples of every signal in
      // turn, and EDF+ stores its annotations as special signals.
      long step = header.recordBytes();
      if (step > 0) {
        // Start at the data record that contains `position`, or at the first one.
        long first = header.bytes() + Math.max(0, position - header.bytes()) / step * step;
        for (long record = first; record < read.end(); record += step) {
          blankAnnotations(read, record);
        }
      }
      return count;
    }

    /// Blanks the annotation signals of the data record at file offset `record`. Each keeps its
    /// first onset, which is the time of the data record.
    private void blankAnnotations(Span read, long record) {
      long from = record;
      for (EdfHeader.Signal signal : header.signals()) {
        long to = from + (long) header.sampleBytes() * signal.samples();
        if (signal.isAnnotations() && from < read.end() && to > read.position) {
          read.blank(
              from + preservedPrefixLength(ONSET, read, from, Math.min(to, from + ONSET_BYTES)),
              to,
              /* filler= */ 0);
        }
        from = to;
      }
    }

    /// Returns the number of bytes at the start of a range that match `pattern` and so must not be
    /// blanked. The range is taken from `read` if it lies entirely within it, and is otherwise read
    /// from the file.
    private int preservedPrefixLength(Pattern pattern, Span read, long from, long to) {
      byte[] bytes;
      if (from >= read.position && to <= read.end()) {
        bytes = new byte[(int) (to - from)];
        read.bytes.get((int) (from - read.position), bytes);
      } else {
        bytes = file.bytes(from, (int) (to - from));
      }
      Matcher match = pattern.matcher(new String(bytes, ISO_8859_1));
      return match.lookingAt() ? match.end() : 0;
    }
  }

  /// Bytes that were read from a position of a file.
  private record Span(long position, ByteBuffer bytes) {
    long end() {
      return position + bytes.limit();
    }

    /// Overwrites the part of the file range from `from` up to `to` that lies within this span.
    void blank(long from, long to, int filler) {
      for (long at = Math.max(from, position); at < Math.min(to, end()); at++) {
        bytes.put((int) (at - position), (byte) filler);
      }
    }
  }
}
