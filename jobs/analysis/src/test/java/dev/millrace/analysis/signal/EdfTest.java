package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.millrace.analysis.chart.ChartReader;
import dev.millrace.analysis.chart.ChartView;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.sample.Samples;
import dev.millrace.analysis.template.Column;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EdfTest {
  /// Label, transducer, unit, physical and digital range, filter, samples, reserved.
  private static final String[][] SIGNALS = {
    {"A", "", "uV", "-5", "5", "0", "100", "", "2", ""},
    {"Empty", "", "uV", "1", "1", "0", "100", "", "1", ""},
    {"EDF Annotations", "", "", "-1", "1", "-32768", "32767", "", "6", ""},
    {"B", "", "%", "100", "0", "0", "100", "", "1", ""}
  };

  @Test
  void readsGapsAndTwoRatesAndSkipsAChannelWithoutARange() throws IOException {
    Analysed result = Analysed.of(Source.of("r.edf", edf("EDF+D", 3, "+0.5", "+0.6", "+10.5")));
    assertThat(result.lines("cleaned.csv"))
        .containsExactly(
            "Time [s],A [uV],B [%]",
            "0,-5,90", "0.05,2.5,", "0.1,-4.9,90", "0.15,2.5,", "10,-4.8,90", "10.05,2.5,");
    assertThat(result.report().warnings())
        .containsExactly("the channel Empty was skipped: its range is empty");
    assertThat(result.report().start()).contains("2020-02-01T03:04:05.5");
    assertThat(result.channel("B").missing()).isZero();
    ChartView view =
        new ChartReader(result.file(result.report().charts().getFirst().file())).view(0, 11, 800);
    assertThat(view.columns())
        .filteredOn(ChartView.Column::gap)
        .extracting(ChartView.Column::seconds)
        .containsExactly(0.2);
  }

  @Test
  void rejectsRecordsWithAWrongTime() throws IOException {
    Analysed result =
        Analysed.of(Source.of("r.edf", edf("EDF+D", 5, "+0", "+5", "+1", "soon", "+6")));
    assertThat(result.report().kept()).isEqualTo(6);
    assertThat(result.report().rejected()).isEqualTo(4);
    assertThat(result.lines("rejects.csv"))
        .endsWith(
            "5,the data record begins before the last one ends,data record 3",
            "7,the data record has no time,data record 4");
  }

  @Test
  void readsAnUnfinishedFileUpToItsLastWholeRecord() throws IOException {
    byte[] file = edf("EDF+C", -1, "+0", "+0.1", "+0.2");
    Analysed result = Analysed.of(Source.of("r.edf", Arrays.copyOf(file, file.length - 1)));
    assertThat(result.report().kept()).isEqualTo(4);
    assertThat(result.report().rejected()).isEqualTo(2);
    assertThat(result.report().warnings())
        .anyMatch(text -> text.contains("after 2 of 3 data records"));
  }

  @Test
  void theTemplateDropsFlagsOrRejectsValuesOutsideARange() throws IOException {
    assertThat(limited(Column.Outside.DROP).channel("A").dropped()).isEqualTo(1);
    assertThat(limited(Column.Outside.DROP).lines("cleaned.csv")).contains("0,,90");
    assertThat(limited(Column.Outside.FLAG).channel("A").flagged()).isEqualTo(1);
    assertThat(limited(Column.Outside.REJECT).lines("rejects.csv"))
        .endsWith("1,A is outside its range,'-5 at second 0");
  }

  @Test
  void anyDamageToTheHeaderGivesAResultOrAClearError() throws IOException {
    byte[] good = edf("EDF+D", 2, "+0", "+1");
    assertThatThrownBy(() -> Analysed.of(Source.of("r.edf", Arrays.copyOf(good, 300))))
        .hasMessageContaining("ends within its header");
    for (int at = 0; at < good.length; at++) {
      if (good[at] != ' ' || good[at - 1] != ' ') {
        byte[] bad = good.clone();
        bad[at] = (byte) "9-0".charAt(at % 3);
        try {
          assertThat(Analysed.of(Source.of("r.edf", bad)).report().kept()).isPositive();
        } catch (UnreadableTableException e) {
          assertThat(e).hasMessageStartingWith("r.edf: ");
        }
      }
    }
  }

  @Test
  void theSampleHasWhatItsDescriptionSays() throws IOException {
    Analysed result = Analysed.of(Samples.ecg());
    EcgSummary ecg = result.report().ecg().orElseThrow();
    assertThat(result.report().rowsIn()).isEqualTo(150_000);
    assertThat(ecg.earlyBeats()).isEqualTo(14);
    assertThat(ecg.noSignal()).containsExactly(new EcgSummary.Stretch(400, 410, "flat"));
    assertThat(ecg.meanRate().orElseThrow()).isCloseTo(60 / 0.85, within(0.2));
    assertThat(result.lines("beats.csv"))
        .anyMatch(row -> row.startsWith("125,N,0.5,"))
        .hasSize((int) ecg.beats() + 1);
  }

  private static Analysed limited(Column.Outside outside) throws IOException {
    Optional<Double> none = Optional.empty();
    Column column =
        new Column(
            "A",
            List.of(),
            Optional.of("uV"),
            Optional.empty(),
            Optional.of(-4.9),
            none,
            Optional.of(outside),
            List.of(),
            List.of(),
            none,
            none,
            Optional.empty(),
            Optional.empty());
    return Analysed.of(
        Analysed.template(List.of(column), Optional.empty()),
        Source.of("r.edf", edf("", 2, "", "")));
  }

  private static byte[] edf(String kind, int records, String... onsets) {
    StringBuilder file =
        new StringBuilder(
            "%-168s01.02.2003.04.05%-8s%-44s%-8s%-8s%-4s"
                .formatted(0, 5 * 256, kind, records, 0.1, 4));
    int[] widths = {16, 80, 8, 8, 8, 8, 8, 80, 8, 32};
    for (int field = 0; field < widths.length; field++) {
      for (String[] signal : SIGNALS) {
        file.append(signal[field]).repeat(' ', widths[field] - signal[field].length());
      }
    }
    for (int i = 0; i < onsets.length; i++) {
      file.append(new char[] {(char) i, 0, 75, 0, 0, 0});
      file.append(onsets[i]).repeat(20, 2).repeat(0, 10 - onsets[i].length());
      file.append(new char[] {10, 0});
    }
    return file.toString().getBytes(ISO_8859_1);
  }
}
