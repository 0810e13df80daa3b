package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The header of an EDF, EDF+, BDF or BDF+ file. The field that identifies the patient is not read.
///
/// EDF (European Data Format) stores medical signals in *data records*, each of which holds the
/// samples of all signals for a fixed time. The header consists of text fields. It has a fixed part
/// of 256 bytes, followed by a signal part of 256 bytes for each signal. In the signal part, each
/// field is stored for all `n` signals before the next field begins.
///
/// ```
/// Fixed part          Offset  Length    Signal part         Offset   Length per signal
/// version                  0       8    label                    0   16
/// patient                  8      80    transducer          16 * n   80
/// recording               88      80    unit                96 * n    8
/// start date             168       8    physical minimum   104 * n    8
/// start time             176       8    physical maximum   112 * n    8
/// header length          184       8    digital minimum    120 * n    8
/// reserved, or EDF+D     192      44    digital maximum    128 * n    8
/// number of records      236       8    filter             136 * n   80
/// seconds per record     244       8    samples per record 216 * n    8
/// number of signals      252       4    reserved           224 * n   32
/// ```
///
/// @param records the number of data records, or -1 if the recorder did not write it
/// @param discontinuous whether the file is EDF+D, in which the records may have gaps between them
/// @param sampleBytes 2 in EDF, and 3 in BDF
record EdfHeader(
    int sampleBytes,
    long records,
    double recordSeconds,
    boolean discontinuous,
    Optional<LocalDateTime> start,
    List<Signal> signals) {
  private static final int PART_BYTES = 256;

  /// Matches the adjacent start date and start time fields: `dd.mm.yy` and then `hh.mm.ss`.
  private static final Pattern START =
      Pattern.compile("(\\d\\d)\\D(\\d\\d)\\D(\\d\\d)(\\d\\d)\\D(\\d\\d)\\D(\\d\\d)");

  /// Matches the beginning of an EDF+ recording field, such as `Startdate 02-MAR-2027`.
  private static final Pattern YEAR = Pattern.compile("Startdate \\d\\d-\\w{3}-(\\d{4})");

  /// The header of one signal. Samples are stored as integers in the digital range, which maps
  /// linearly to the physical range in `unit`. A range bound that can't be parsed is NaN.
  ///
  /// @param samples the number of this signal's samples in each data record
  record Signal(
      String label,
      String unit,
      double physicalMin,
      double physicalMax,
      double digitalMin,
      double digitalMax,
      int samples) {
    /// Whether this signal holds text annotations, such as events, instead of samples.
    boolean isAnnotations() {
      return label.equals("EDF Annotations") || label.equals("BDF Annotations");
    }

    /// The size of one digital step, in physical units.
    double step() {
      return (physicalMax - physicalMin) / (digitalMax - digitalMin);
    }

    boolean hasRange() {
      return digitalMax > digitalMin && step() != 0 && Double.isFinite(step());
    }
  }

  /// The length of the header, which is also the offset of the first data record.
  long bytes() {
    return PART_BYTES * (signals.size() + 1L);
  }

  long recordBytes() {
    return sampleBytes * signals.stream().mapToLong(Signal::samples).sum();
  }

  /// @throws UnreadableTableException if the file is not EDF
  static EdfHeader read(Source source) {
    String file = source.name();
    String fixed = new String(source.bytes(0, PART_BYTES), ISO_8859_1);
    // The version field is `0` in EDF. In BDF, it is the byte 255 followed by `BIOSEMI`.
    boolean bdf = fixed.startsWith("BIOSEMI", 1);
    if (fixed.length() < PART_BYTES || !(bdf || text(fixed, 0, 8).equals("0"))) {
      throw new UnreadableTableException(
          file, "it has no EDF header", "export the recording as EDF or BDF");
    }
    int count =
        (int)
            parseInteger(
                file, "number of signals", text(fixed, 252, 4), 1, SignalReader.MAX_CHANNELS);
    long records =
        parseInteger(file, "number of records", text(fixed, 236, 8), -1, Integer.MAX_VALUE);
    long length = PART_BYTES * (count + 1L);
    // This call only checks that the header states the expected length.
    parseInteger(file, "length of the header", text(fixed, 184, 8), length, length);
    String fields = new String(source.bytes(PART_BYTES, PART_BYTES * count), ISO_8859_1);
    if (fields.length() < PART_BYTES * count) {
      throw new UnreadableTableException(
          file, "it ends within its header", "copy the whole file again");
    }
    // Each field is stored for all signals before the next field begins. For example, the label and
    // transducer take 96 bytes per signal, so the 8-byte units begin at `96 * count`.
    List<Signal> signals = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String label = text(fields, 16 * i, 16);
      String samples = text(fields, 216 * count + 8 * i, 8);
      signals.add(
          new Signal(
              label.isEmpty() ? "signal " + (i + 1) : label,
              text(fields, 96 * count + 8 * i, 8),
              number(text(fields, 104 * count + 8 * i, 8)),
              number(text(fields, 112 * count + 8 * i, 8)),
              number(text(fields, 120 * count + 8 * i, 8)),
              number(text(fields, 128 * count + 8 * i, 8)),
              (int)
                  parseInteger(
                      file, "number of samples", samples, 0, SignalReader.MAX_FRAME_SAMPLES)));
    }
    // The reserved field at offset 192 says `EDF+D` or `BDF+D` if the file is discontinuous, so
    // the test for it skips the first letter.
    EdfHeader header =
        new EdfHeader(
            /* sampleBytes= */ bdf ? 3 : 2,
            records,
            /* recordSeconds= */ number(text(fixed, 244, 8)),
            /* discontinuous= */ fixed.startsWith("DF+D", 193),
            start(fixed),
            signals);
    if (header.recordBytes() / header.sampleBytes() > SignalReader.MAX_FRAME_SAMPLES) {
      throw new UnreadableTableException(
          file,
          "a data record has more than " + SignalReader.MAX_FRAME_SAMPLES + " samples",
          "export it with shorter records");
    }
    return header;
  }

  /// Parses the start date and time. A two-digit year means 1985 to 2084. EDF+ repeats the date
  /// with the full year in the recording field, or has an X there if the date is unknown. After
  /// 2084, the two-digit year is the literal text `yy`.
  private static Optional<LocalDateTime> start(String fixed) {
    Matcher start = START.matcher(fixed.substring(168, 184).replace("yy", "00"));
    if (!start.matches() || fixed.startsWith("Startdate X", 88)) {
      return Optional.empty();
    }
    // The day, month, two-digit year, hour, minute and second.
    int[] parts = new int[6];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = Integer.parseInt(start.group(i + 1));
    }
    Matcher fullYear = YEAR.matcher(fixed.substring(88));
    int year =
        fullYear.lookingAt()
            ? Integer.parseInt(fullYear.group(1))
            : parts[2] + (parts[2] < 85 ? 2000 : 1900);
    try {
      return Optional.of(LocalDateTime.of(year, parts[1], parts[0], parts[3], parts[4], parts[5]));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static String text(String header, int offset, int length) {
    return header.substring(offset, offset + length).trim();
  }

  /// Parses a number with a decimal point or comma. Returns NaN if it is invalid or absurdly large.
  private static double number(String text) {
    try {
      double value = Double.parseDouble(text.replace(',', '.'));
      return Math.abs(value) < 1e30 ? value : Double.NaN;
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  private static long parseInteger(String file, String field, String text, long least, long most) {
    double value = number(text);
    if (!(value >= least && value <= most && value == Math.rint(value))) {
      String allowed = least == most ? "" + least : "from " + least + " to " + most;
      throw new UnreadableTableException(
          file,
          "the " + field + " is '" + text + "', and must be " + allowed,
          "export the recording again");
    }
    return (long) value;
  }
}
