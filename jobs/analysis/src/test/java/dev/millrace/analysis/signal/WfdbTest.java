package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WfdbTest {
  @ParameterizedTest
  @CsvSource({
    "16, 6400 0080 feff, -32670",
    "212, 648000 fe0f, -1950",
    "80, e4 00 7e, -30",
    "24, 640000 000080 feffff, 98",
    "32, 64000000 00000080 feffffff, 98",
    "61, 0064 8000 fffe, -32670",
    "160, 6480 0000 fe7f, -32670",
    "310, c8f0 00fc, -414",
    "311, 6400e83f, -414"
  })
  void readsEachFormatWithItsInvalidSampleAndChecksum(int format, String bytes, int checksum)
      throws IOException {
    String header =
        "r 1 20 3 1:02.5 3/4/2001\r\n# note\r\nr.dat %s 200(-2)/mmHg 12 0 0 %s 0 =Left arm"
            .formatted(format, checksum);
    Analysed result = Analysed.of(text("r.hea", header), hex("r.dat", bytes));
    assertThat(result.lines("cleaned.csv"))
        .containsExactly("Time [s],'=Left arm [mmHg]", "0,0.51", "0.05,", "0.1,0");
    assertThat(result.report().warnings()).isEmpty();
    assertThat(result.report().start()).contains("2001-04-03T00:01:02.5");
    assertThat(result.channel("=Left arm").missing()).isEqualTo(1);
    assertThat(result.channel("=Left arm").mean()).contains(0.255);
  }

  @Test
  void addsDifferencesToTheFirstValueOfEachSignal() throws IOException {
    Analysed result =
        Analysed.of(
            text("r.hea", "r 2 20\nr.dat 8 1/u 12 0 500\nr.dat 8 1/u 12 0 -9"),
            hex("r.dat", "0000 8001"));
    assertThat(result.lines("cleaned.csv")).endsWith("0,500,-9", "0.05,372,-8");
  }

  /// The reference encoder has written the files.
  @ParameterizedTest
  @ValueSource(ints = {8, 16, 24})
  void readsFlacUpToItsFirstDamagedBlock(int bits) throws IOException {
    Source header = text("r.hea", "r 2 20 500" + ("\nr.dat " + (500 + bits) + "x2 1/u").repeat(2));
    byte[] flac = Analysed.resource("sine-" + bits + ".flac").bytes(0, 10_000);
    List<String> rows = Analysed.of(header, Source.of("r.dat", flac)).lines("cleaned.csv");
    assertThat(rows).hasSize(1001);
    for (int i = 0; i < 1000; i++) {
      long first = i < 200 ? 7 : Math.round(Math.sin(i / 9.0) * (1 << (bits - 2))) + i * i % 5;
      assertThat(rows.get(i + 1)).endsWith("," + first + "," + (first + i % 3));
    }
    for (int at = 0; at < flac.length; at += 17) {
      byte[] bad = flac.clone();
      bad[at] ^= (byte) (1 << (at % 8));
      try {
        Analysed result = Analysed.of(header, Source.of("r.dat", bad));
        int kept = (int) result.report().kept();
        assertThat(result.lines("cleaned.csv")).isEqualTo(rows.subList(0, kept + 1));
        assertThat(result.report().warnings().isEmpty()).isEqualTo(kept == 1000);
      } catch (UnreadableTableException e) {
        assertThat(e).hasMessageStartingWith("r.");
      }
    }
  }

  @Test
  void aGainOfZeroGivesStepsAndAWarning() throws IOException {
    Analysed result =
        Analysed.of(text("r.hea", "r 1 20\nr.dat 80 0/mmHg 8 0 0 100 0 ABP"), hex("r.dat", "e4"));
    assertThat(result.lines("cleaned.csv")).containsExactly("Time [s],ABP [adu]", "0,100");
    assertThat(result.report().warnings()).anyMatch(text -> text.contains("ABP is uncalibrated"));
  }

  @Test
  void readsSeveralRatesSkewOffsetAndEqualNames() throws IOException {
    Analysed result =
        Analysed.of(
            text("r.hea", "r 2 20\nr.dat 80x2+1 1/u 8 0 0 0 0 A\nr.dat 80:1+1 1/u 8 0 0 0 0 A"),
            hex("r.dat", "ff 818289 83847f"));
    assertThat(result.lines("cleaned.csv"))
        .containsExactly("Time [s],A [u],A (2) [u]", "0,1,-1", "0.025,2,", "0.05,3,", "0.075,4,");
    assertThat(result.channel("A (2)").missing()).isEqualTo(1);
  }

  @Test
  void joinsSegmentsWithTheirOwnSignalsAndGains() throws IOException {
    Source[] files = {
      text("r.hea", "r/4 2 20 23\nlayout 0\none 2\n~ 20\ntwo 1"),
      text("layout.hea", "layout 2 20 0\n~ 0 1/u 8 0 0 0 0 A\n~ 0 1/u 8 0 0 0 0 B"),
      text("one.hea", "one 1 20 2\none.dat 80 2/u 8 0 1 3 0 B"),
      hex("one.dat", "8182"),
      text("two.hea", "two 2 20 1\ntwo.dat 80 1/u 8 0 3 3 0 B\ntwo.dat 80 1/u 8 0 4 4 0 A"),
      hex("two.dat", "8384")
    };
    Analysed result = Analysed.of(files);
    assertThat(result.lines("cleaned.csv"))
        .containsExactly("Time [s],A [u],B [u]", "0,,0.5", "0.05,,1", "1.1,4,3");
    assertThat(result.report().warnings()).isEmpty();
    assertThat(Signals.companionFileNames(Recording.of(List.of(files))))
        .containsExactly("layout.hea", "one.hea", "one.dat", "two.hea", "two.dat");
  }

  @Test
  void namesAWrongChecksum() throws IOException {
    Analysed result =
        Analysed.of(text("r.hea", "r 1 20 2\nr.dat 80 1/u 8 0 1 4 0 A"), hex("r.dat", "8182"));
    assertThat(result.report().warnings())
        .singleElement()
        .asString()
        .contains("A do not match the checksum");
  }

  @Test
  void countsTheRowsThatATruncatedFileLacks() throws IOException {
    Analysed result =
        Analysed.of(text("r.hea", "r 1 20 3\nr.dat 16 1/u"), hex("r.dat", "0100 0200 03"));
    assertThat(result.report().kept()).isEqualTo(2);
    assertThat(result.report().rejected()).isEqualTo(1);
    assertThat(result.lines("rejects.csv"))
        .endsWith("3,the file is truncated,r.dat ends after 2 of 3 frames");
  }

  @ParameterizedTest
  @CsvSource({
    "'', is not a line of a WFDB header",
    "r 1 NaN|r.dat 16, is not a line of a WFDB header",
    "r 1 20|r.dat 16 high, 'r.dat 16 high'",
    "r 2 20|r.dat 16, describes 1 of its 2 signals",
    "r 0 20, has no signal",
    "r 1 20|r.dat 312, has format 312",
    "r 1 20|lost.dat 16, needs the file lost.dat",
    "r 1 20|r.dat 16+100, no samples",
    "r 1 20 9999999999|r.dat 16, rows are damaged",
    "r 2 20|r.dat 16|r.dat 80, two formats",
    "r/1 1 20|r 5, is not a segment"
  })
  void refusesWhatItCannotRead(String header, String message) {
    assertThatThrownBy(
            () -> Analysed.of(text("r.hea", header.replace('|', '\n')), hex("r.dat", "0100")))
        .isInstanceOf(UnreadableTableException.class)
        .hasMessageContaining(message);
  }

  @Test
  void theTemplateChoosesTheLead() throws IOException {
    Source[] files = {
      text(
          "r.hea",
          "r 3 100\nr.dat 80 1 8 0 0 0 0 EEG\nr.dat 80 1 8 0 0 0 0 aVR\nr.dat 80 1 8 0 0 0 0 V5"),
      hex("r.dat", "818283")
    };
    assertThat(Analysed.of(files).report().ecg().orElseThrow().lead()).isEqualTo("aVR");
    Analysed chosen = Analysed.of(Analysed.template(List.of(), Optional.of("v5")), files);
    assertThat(chosen.report().ecg().orElseThrow().lead()).isEqualTo("V5");
    assertThatThrownBy(() -> Analysed.of(Analysed.template(List.of(), Optional.of("II")), files))
        .hasMessageContaining("EEG, aVR, V5");
  }

  @Test
  void slowChannelsAreVitalSigns() throws IOException {
    Analysed result =
        Analysed.of(
            BuiltIn.STANDARD,
            text("r.hea", "r 1 1\nr.dat 80 1/bpm 8 0 0 0 0 HR"),
            hex("r.dat", "c0 80 c2"));
    assertThat(result.channel("HR").mean()).contains(65.0);
    assertThat(result.channel("HR").dropped()).isEqualTo(1);
    assertThat(result.report().persons()).hasSize(1);
  }

  @Test
  void saysThatNoChannelIsALead() throws IOException {
    Analysed result =
        Analysed.of(text("r.hea", "r 1 100\nr.dat 80 1 8 0 0 0 0 Chest"), hex("r.dat", "81"));
    assertThat(result.report().ecg()).isEmpty();
    assertThat(result.report().warnings()).singleElement().asString().contains("name the lead");
  }

  private static Source text(String name, String text) {
    return Source.of(name, text.getBytes(UTF_8));
  }

  private static Source hex(String name, String bytes) {
    return Source.of(name, HexFormat.of().parseHex(bytes.replace(" ", "")));
  }
}
