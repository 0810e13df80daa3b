package dev.millrace.analysis.job;

import static dev.millrace.testkit.Workbooks.workbook;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.analysis.io.Json;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.layout.TemplateProposal;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.TemplateJson;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Files as people save them give the clean file's result, or a question.
final class SavedFilesTest {
  private static final String CLEAN =
      """
      Time,HR,SpO2,Temp
      2027-01-13 10:00:00,61,97,36.5
      2027-01-13 10:01:00,62.5,NaN,36.6
      2027-01-13 10:02:00,63,95,37
      """;
  private static final String GERMAN = CLEAN.replace(',', ';').replace('.', ',');

  private static void assertAsClean(Result result) {
    Result clean = Result.of(CLEAN);
    assertThat(result.report()).isEqualTo(clean.report());
    assertThat(result.files().get("cleaned.csv")).isEqualTo(clean.files().get("cleaned.csv"));
  }

  @Test
  void theCleanFileIsCounted() {
    Result result = Result.of(CLEAN);
    assertThat(result.counts()).containsExactly(3L, 3L, 0L, 0L);
    assertThat(result.channel("SpO2"))
        .isEqualTo(
            new Report.Channel(
                "%", 2, 1, 0, 0, Optional.of(95.0), Optional.of(97.0), Optional.of(96.0)));
    assertThat(result.rows("cleaned.csv")).contains("2027-01-13T10:01:00,62.5,,36.6");
    assertThat(result.report().warnings()).isEmpty();
  }

  @Test
  void separatorsTitlesNamesAndUnitsChangeNothing() {
    for (String text :
        List.of(
            GERMAN,
            "sep=;\n" + GERMAN,
            CLEAN.replace(',', '\t'),
            CLEAN.replace(",", ", "),
            CLEAN.replace("\n", "\r\n"),
            CLEAN.replace('\n', '\r'),
            CLEAN.replace("\n", ",,\n"),
            CLEAN.strip(),
            "\uFEFF" + CLEAN,
            "Ward 3, bed 1\nDate,2027-01-14\n\n" + CLEAN,
            CLEAN.replace("\n", "\n\n,,,\n"),
            CLEAN.replaceAll("[^,\n]+", "\"$0\""),
            CLEAN.replace("Time,HR,SpO2,Temp", " TIME ,hr,SpO₂ (%),Temperature [°C]"),
            CLEAN.replace("Temp\n", "Temp\n,bpm,%,°C\n"),
            CLEAN.replace("Temp\n", "Temp\n,-,-,-\n"),
            CLEAN.replace("2027-01-13", "13.01.2027"),
            CLEAN.replace("2027-01-13", "1/13/27").replace(":00,", ":00 AM,"),
            CLEAN.replace("2027-01-13", "13-Jan-2027"),
            CLEAN.replace("Time", "Date,Time").replace("13 ", "13,"))) {
      assertAsClean(Result.of(text));
    }
  }

  @Test
  void aWorkbookIsReadWithItsDates() throws IOException {
    StringBuilder sheet = new StringBuilder();
    List<String> lines = CLEAN.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      sheet.append("<row r='").append(i + 1).append("'>");
      String[] cells = lines.get(i).split(",", -1);
      for (int j = 0; j < cells.length; j++) {
        sheet.append("<c r='").append((char) ('A' + j)).append(i + 1);
        if (Character.isLetter(cells[j].charAt(0))) {
          sheet.append("' t='inlineStr'><is><t>").append(cells[j]).append("</t></is></c>");
        } else {
          sheet
              .append(j == 0 ? "' s='1'><v>" + (46400 + (599 + i) / 1440.0) : "'><v>" + cells[j])
              .append("</v></c>");
        }
      }
      sheet.append("</row>");
    }
    byte[] bytes = workbook(sheet);

    assertAsClean(Result.of(bytes));
    assertThat(Result.of(Arrays.copyOf(bytes, 300)).report().failure().orElseThrow())
        .contains("not a readable xlsx");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {"s='3'><v>1.25, 108000", "t='d' s='1'><v>2027-01-13T10:00:00, 2027-01-13T10:00:00"})
  void aWorkbookMayHavePercentagesDurationsAndIsoDates(String time, String read)
      throws IOException {
    byte[] bytes =
        workbook(
            "<row r='1'><c r='A1' t='str'><v>Time</v></c><c r='B1' t='str'><v>SpO2</v></c></row>"
                + "<row r='2'><c r='A2' "
                + time
                + "</v></c><c r='B2' s='2'><v>1</v></c></row>");

    assertThat(Result.of(bytes).rows("cleaned.csv")).containsExactly(read + ",100");
    assertThat(Result.of(bytes).report().warnings()).isEmpty();
  }

  @Test
  void decimalCommasBetweenCommasAreAQuestion() {
    assertThat(Result.of(CLEAN.replace('.', ',')).doubts()).containsExactly("dialect.decimal");
    String quoted = CLEAN.replaceAll("(\\d+)\\.(\\d)", "\"$1,$2\"");
    assertThat(Result.of(quoted).doubts()).containsExactly("dialect.decimal");
    assertAsClean(Result.of(quoted, "dialect.decimal=comma"));
  }

  @Test
  void datesThatFitTwoOrdersAreAQuestionUnlessALaterRowDecides() {
    String text = CLEAN.replace("2027-01-13", "02/03/2027");
    Result open = Result.of(text);
    assertThat(open.doubts()).containsExactly("clock.format");
    assertThat(open.files()).containsOnlyKeys("report.json", "rejects.csv");
    assertThat(Result.of(text, "clock.format=month-first").report().start())
        .contains("2027-02-03T10:00:00");
    String late =
        text + "02/03/2027 10:02:00,63,95,37\n".repeat(3000) + "13/03/2027 10:00:00,1,1,36\n";
    assertThat(Result.of(late).report().start()).contains("2027-03-02T10:00:00");
  }

  @Test
  void datesSavedAsNumbersAreAQuestion() {
    String text =
        CLEAN
            .replace("2027-01-13 10:00:00", "46400.4166666667")
            .replace("2027-01-13 10:01:00", "46400.4173611111")
            .replace("2027-01-13 10:02:00", "46400.4180555556");
    assertThat(Result.of(text).doubts()).containsExactly("clock.format");
    assertAsClean(Result.of(text, "clock.format=spreadsheet-days"));
    assertThat(Result.of(text.replace("Time", "Time [s]")).doubts()).isEmpty();
  }

  @Test
  void aTableWithoutAValidRowNamesItsFirst() {
    assertThat(Result.of("Time,HR\nearly,60\nlate,61\n").report().failure().orElseThrow())
        .contains("line 2 ('early,60')", "not a valid time");
  }

  @Test
  void theDoubledHourIsResolvedByOrder() {
    List<String> rows =
        Stream.of("01:30,60", "02:00,61", "02:30,62", "02:00,63", "02:30,64", "03:00,65")
            .map(row -> "2026-10-25 " + row)
            .toList();
    String text = "Time,HR\n" + String.join("\n", rows);
    assertThat(Result.of(text).doubts()).containsExactly("clock.zone");
    Result result = Result.of(text, "clock.zone=Europe/Berlin");
    assertThat(result.rows("cleaned.csv"))
        .hasSize(6)
        .containsSequence("2026-10-25T02:30:00+02:00,62", "2026-10-25T02:00:00+01:00,63");
    assertThat(
            Result.of("Time,HR\n" + String.join("\n", rows.reversed()), "clock.zone=Europe/Berlin")
                .rows("cleaned.csv"))
        .isEqualTo(result.rows("cleaned.csv"));
  }

  @Test
  void aProposedTemplateReadsItsFileAsBefore() throws IOException {
    Source file = Source.of("in.csv", GERMAN.getBytes(UTF_8));
    Template proposed =
        TemplateJson.parse(
            Json.indented(
                TemplateProposal.of(file, BuiltIn.STANDARD, Layout.Depth.COMPLETE).template()));
    assertThat(proposed.dialect().orElseThrow().decimal()).contains("comma");
    assertAsClean(Result.of(file, proposed));
  }

  @Test
  void aWrongTemplateNamesItsField() {
    String head = "{\"version\":1,\"name\":\"a\",";
    assertThatThrownBy(() -> TemplateJson.parse(head + "\"columns\":[{\"name\":\"x\",\"mx\":1}]}"))
        .hasMessageContaining("'columns[0].mx': unknown");
    assertThatThrownBy(() -> TemplateJson.parse(head + "\"clock\":{\"zone\":\"Mars\"}}"))
        .hasMessageContaining("'clock.zone'");
    assertThatThrownBy(() -> TemplateJson.parse("{\"version\":2,\"name\":\"a\"}"))
        .hasMessageContaining("newer release");
    assertThatThrownBy(() -> TemplateJson.parse(head + "\n,")).hasMessageContaining("line 2");
  }

  @Test
  void whatIsNotATableFailsWithAReason() {
    for (String text :
        List.of("", "\0\0\0\0\0binary", "one line", "Time,HR\n", "a,b\n1,2\n", "1,2\n3,4\n")) {
      assertThat(Result.of(text).report().failure().orElseThrow()).matches("in.csv: .+: .+");
    }
  }
}
