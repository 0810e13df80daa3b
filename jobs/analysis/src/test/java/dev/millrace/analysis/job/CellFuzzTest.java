package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.clock.RowClock;
import dev.millrace.analysis.clock.TimeParser;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.TableStart;
import dev.millrace.tables.TimeFormat;
import dev.millrace.testkit.FuzzTarget;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The input is one cell, which is read as a number and as a time of each format.
final class CellFuzzTest extends FuzzTarget {
  private static final Pattern PLAIN = Pattern.compile("-?\\d+(\\.\\d+)?(e-?\\d+)?");

  private final List<TimeParser> parsers =
      Stream.concat(Stream.of(TimeFormat.values()).map(TimeFormat::word), Stream.of("d.M.y H:mm"))
          .map(format ->
              new RowClock(
                  RowClock.Basis.TIMES,
                  format,
                  250,
                  Optional.empty(),
                  Optional.empty(),
                  false,
                  '.',
                  true,
                  1))
          .map(TimeParser::new)
          .toList();

  @Override
  protected List<byte[]> samples() throws Exception {
    return texts(
        "2027-03-15T22:00:01.250+01:00",
        "15.03.2027 22:00",
        "3/15/27 10:00:01 PM",
        "15-Mar-2027 22:00:01 UTC",
        "20270315220001",
        "[22:00:01 15/03/2027]",
        "0:00:01:50",
        "12:30.5",
        "-1.25e3",
        "46461,5");
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    String cell = new String(input, UTF_8);
    parsers.forEach(parser -> parser.parse(cell));
    TableStart.isValue(cell);
    double number = Numbers.parse(cell, '.');
    if (Double.isFinite(number) && PLAIN.matcher(cell).matches()) {
      assertThat(number).isEqualTo(Double.parseDouble(cell));
    }
  }
}
