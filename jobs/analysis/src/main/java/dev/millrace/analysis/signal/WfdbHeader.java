package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.tables.InvalidTextException;
import dev.millrace.tables.Source;
import dev.millrace.tables.TextFile;
import dev.millrace.tables.UnreadableTableException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parsed `.hea` file, as described in `header(5)` of the WFDB Applications Guide. A header lists
/// either signals or segments, which are consecutive parts of the record that have their own
/// headers. Samples are stored as the integer steps of an analog-to-digital converter (ADC).
///
/// @param hertz the number of frames per second
/// @param frames the record's length in frames (sampling periods), or 0 if the header does not give
///   it
record WfdbHeader(
    String file,
    double hertz,
    long frames,
    Optional<Temporal> start,
    List<Signal> signals,
    List<Segment> segments) {
  /// The name of a segment or a file that has no samples.
  static final String NO_SAMPLES_NAME = "~";

  private static final int MAX_BYTES = 4 << 20;

  /// Matches a signal's format field, `format[xSamplesPerFrame][:skew][+offset]`, such as
  /// `16x2:3+512`.
  private static final Pattern FORMAT =
      Pattern.compile("(\\d{1,3})(?:x(\\d{1,6}))?(?::(\\d{1,6}))?(?:\\+(\\d{1,15}))?");

  /// Matches a signal's gain field, `gain[(baseline)][/unit]`, such as `200(1024)/mV`.
  private static final Pattern GAIN = Pattern.compile("([^(/]+)(?:\\((-?\\d+)\\))?(?:/(.*))?");

  /// The specification of one signal.
  ///
  /// @param skew the number of frames in the file before the signal's first one
  /// @param offset the number of bytes in the file before the samples or, for a FLAC format, the
  ///   number of samples to skip in each channel
  /// @param gain ADC steps per physical unit
  /// @param baseline the sample value that corresponds to 0 physical units
  /// @param unit [Channel#ADC_UNIT] if the header has no gain
  /// @param initial the starting value, for the format that stores each sample as its difference
  ///   from the previous one
  record Signal(
      String file,
      WfdbFormat format,
      int samplesPerFrame,
      int skew,
      long offset,
      double gain,
      long baseline,
      String unit,
      int initial,
      OptionalInt checksum,
      String name) {}

  record Segment(String name, long frames) {}

  /// Parses a header file.
  ///
  /// @throws UnreadableTableException if the file is not a header, or uses an unsupported feature
  static WfdbHeader read(Source source) {
    String file = source.name();
    if (source.sizeBytes() > MAX_BYTES) {
      throw new UnreadableTableException(
          file, "it is too large for a WFDB header", "give the .hea file");
    }
    List<String> lines =
        text(source)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    // The index of the line that is being parsed, for the error message.
    int at = 0;
    try {
      String[] fields = lines.isEmpty() ? new String[0] : lines.getFirst().split("\\s+", -1);
      require(fields.length >= 2);
      // The first line is `name[/segments] signals [frequency [frames [time [date]]]]`. A slash
      // means that the following lines describe segments instead of signals.
      int slash = fields[0].indexOf('/');
      int count = Integer.parseInt(slash < 0 ? fields[1] : fields[0].substring(slash + 1));
      // WFDB's default frequency is 250 Hz. Anything after a `/` or `(` describes a counter, and is
      // ignored.
      double hertz = fields.length > 2 ? Double.parseDouble(fields[2].split("[/(]", -1)[0]) : 250;
      long frames = fields.length > 3 ? Long.parseLong(fields[3]) : 0;
      require(count >= 0 && hertz >= 1e-6 && hertz <= 1e6 && frames >= 0);
      require(frames / hertz <= SignalReader.MAX_SECONDS);
      if (lines.size() <= count) {
        throw new UnreadableTableException(
            file,
            "it describes %s of its %s %s"
                .formatted(lines.size() - 1, count, slash < 0 ? "signals" : "segments"),
            "copy the whole file again");
      }
      List<Signal> signals = new ArrayList<>();
      List<Segment> segments = new ArrayList<>();
      for (at = 1; at <= count; at++) {
        if (slash < 0) {
          // The ninth field is the signal's name, which may contain spaces.
          signals.add(signal(file, lines.get(at).split("\\s+", 9), at));
        } else {
          segments.add(segment(lines.get(at).split("\\s+", -1), hertz));
        }
      }
      return new WfdbHeader(file, hertz, frames, start(fields), signals, segments);
    } catch (NumberFormatException e) {
      String line = lines.isEmpty() ? "" : lines.get(at);
      throw new UnreadableTableException(
          file,
          "'%s' is not a line of a WFDB header"
              .formatted(line.substring(0, Math.min(line.length(), 100))),
          "correct the line, or give the record's .hea file");
    }
  }

  private static Segment segment(String[] fields, double hertz) {
    require(fields.length >= 2);
    long frames = Long.parseLong(fields[1]);
    require(frames >= 0 && frames / hertz <= SignalReader.MAX_SECONDS);
    return new Segment(fields[0], frames);
  }

  /// Parses a signal line. Its fields are the file (0), format (1), gain (2), resolution (3), ADC
  /// zero (4), initial value (5), checksum (6), block size (7) and name (8). All but the first two
  /// are optional.
  ///
  /// A gain that is 0 or missing means that the signal is uncalibrated, so its values stay in ADC
  /// steps. The baseline and the initial value default to the ADC zero.
  ///
  /// @param number the signal's position in the header, counting from 1
  private static Signal signal(String file, String[] fields, int number) {
    require(fields.length >= 2);
    Matcher format = FORMAT.matcher(fields[1]);
    Matcher scale = GAIN.matcher(fields.length > 2 ? fields[2] : "0");
    require(format.matches() && scale.matches());
    WfdbFormat code =
        WfdbFormat.of(Integer.parseInt(format.group(1)))
            .orElseThrow(() ->
                new UnreadableTableException(
                    file,
                    "signal %s has format %s, which WFDB does not define"
                        .formatted(number, format.group(1)),
                    "correct the header"));
    double gain = Double.parseDouble(scale.group(1));
    require(gain == 0 || (Math.abs(gain) >= 1e-12 && Math.abs(gain) <= 1e18));
    long zero = fields.length > 4 ? Long.parseLong(fields[4]) : 0;
    return new Signal(
        fields[0],
        code,
        /* samplesPerFrame= */ (int) Math.max(1, numberOr(format.group(2), 1)),
        /* skew= */ (int) numberOr(format.group(3), 0),
        /* offset= */ numberOr(format.group(4), 0),
        gain == 0 ? 1 : gain,
        /* baseline= */ numberOr(scale.group(2), zero),
        gain == 0 ? Channel.ADC_UNIT : Objects.requireNonNullElse(scale.group(3), "mV"),
        fields.length > 5 && code == WfdbFormat.DIFFERENCES
            ? Integer.parseInt(fields[5])
            : (int) zero,
        fields.length > 6 ? OptionalInt.of(Integer.parseInt(fields[6])) : OptionalInt.empty(),
        fields.length > 8 ? fields[8] : "signal " + number);
  }

  /// Parses the start from the header's first line. Field 4 is the time, `[HH:]MM:SS`, and field 5
  /// is the date, `DD/MM/YYYY`. Without a date, the result is only a time of day, and a time of 0
  /// means that the start is unknown.
  private static Optional<Temporal> start(String[] fields) {
    try {
      double seconds = 0;
      for (String part : (fields.length > 4 ? fields[4] : "0").split(":", -1)) {
        seconds = 60 * seconds + Double.parseDouble(part);
      }
      long nanos = Math.round(seconds * 1e6) * 1000;
      String[] date = (fields.length > 5 ? fields[5] : "").split("/", -1);
      if (date.length != 3 || Integer.parseInt(date[0]) == 0) {
        return nanos == 0 ? Optional.empty() : Optional.of(LocalTime.ofNanoOfDay(nanos));
      }
      LocalDate day =
          LocalDate.of(
              Short.parseShort(date[2]), Integer.parseInt(date[1]), Integer.parseInt(date[0]));
      return Optional.of(day.atStartOfDay().plusNanos(nanos));
    } catch (NumberFormatException | DateTimeException e) {
      return Optional.empty();
    }
  }

  private static long numberOr(@Nullable String text, long absent) {
    return text == null ? absent : Long.parseLong(text);
  }

  /// Throws the exception that `read` turns into an error message about the current line.
  private static void require(boolean valid) {
    if (!valid) {
      throw new NumberFormatException();
    }
  }

  /// Decodes a header. Comments are free text that is never used, so their bytes are dropped first.
  private static String text(Source source) {
    String bytes = new String(source.bytes(0, MAX_BYTES), ISO_8859_1);
    try {
      return TextFile.decode(
          bytes.replaceAll("(?<![^\\r\\n])[ \\t]*#[^\\r\\n]*", "").getBytes(ISO_8859_1));
    } catch (InvalidTextException e) {
      throw new UnreadableTableException(
          source.name(), String.valueOf(e.getMessage()), "save the header as UTF-8");
    }
  }
}
