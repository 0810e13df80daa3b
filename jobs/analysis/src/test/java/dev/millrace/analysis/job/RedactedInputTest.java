package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.program.Segment;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What volunteers see of a recording.
final class RedactedInputTest {
  private static final String ROWS = "2025-01-01 08:00:00,70\n2025-01-01 08:01:00,72\n";

  private static Source file(String name, String text) {
    return Source.of(name, text.getBytes(ISO_8859_1));
  }

  /// Reads in small steps, so that reads end inside of all fields.
  private static Optional<List<Source>> shown(Template template, Source... files)
      throws IOException {
    List<Segment> segments =
        IntStream.range(0, files.length)
            .mapToObj(i -> new Segment(i, files[i].name(), 0, files[i].sizeBytes()))
            .toList();
    return RedactedInput.of(segments, List.of(files), template, () -> {})
        .map(input ->
            segments.stream()
                .map(segment -> {
                  byte[] bytes = new byte[(int) segment.lengthBytes()];
                  for (int at = 0; at < bytes.length; ) {
                    at +=
                        input.read(
                            segment, at, bytes, at, Math.min(1 + at % 97, bytes.length - at));
                  }
                  return Source.of(segment.label(), bytes);
                })
                .toList());
  }

  private static String text(Source file) {
    return new String(file.bytes(0, Integer.MAX_VALUE), ISO_8859_1);
  }

  private static Map<String, String> result(List<Source> files) throws IOException {
    try (Output output = new Output(() -> {}, _ -> {})) {
      assertThat(
              Pipeline.run(Recording.of(files), BuiltIn.STANDARD, output, Optional.empty())
                  .failure())
          .isEmpty();
      Map<String, String> texts = new HashMap<>();
      for (var file : output.files().entrySet()) {
        texts.put(file.getKey(), new String(file.getValue().read().readAllBytes(), ISO_8859_1));
      }
      return texts;
    }
  }

  private static void assertRedacted(Source... files) throws IOException {
    List<Source> shown = shown(BuiltIn.STANDARD, files).orElseThrow();
    assertThat(text(files[0])).contains("Doe");
    assertThat(shown).noneMatch(file -> text(file).contains("Doe"));
    assertThat(result(shown)).isEqualTo(result(List.of(files)));
  }

  @Test
  void anEdfFileLosesItsIdentityButNotItsTimesAndStaysWithAnnotations() throws IOException {
    var edf =
        new StringBuilder(
            "%-8s%-80s%-80s01.02.9908.00.00%-8s%-44s%-8s%-8s%-4s"
                .formatted(
                    "0",
                    "4711 F 02-MAY-1951 Jane_Doe",
                    "Startdate 01-FEB-2099 Doe Nurse",
                    768,
                    "EDF+D",
                    3,
                    1,
                    2));
    edf.append("%-16s%-16s%160s%-8s%-8s".formatted("HR", "EDF Annotations", "", "bpm", ""));
    Stream.of(0, -1, 200, 1, 0, -1, 200, 1).forEach(limit -> edf.append("%-8s".formatted(limit)));
    edf.append("%160s%-8s%-8s%64s".formatted("", 1, 50, ""));
    for (int onset : new int[] {0, 1, 60}) {
      edf.append("F\0")
          .append("%-90sDoe wakes.".formatted("+" + onset + "\24\24\0+1\24Mrs Doe\24"));
    }
    assertThat(shown(BuiltIn.STANDARD, file("a.edf", edf.toString()))).isEmpty();
    assertRedacted(file("a.edf", edf.toString().replace("\0+1\24Mrs", "\0\0\0\0Mrs")));
  }

  @Test
  void aWfdbRecordLosesItsComments() throws IOException {
    Source header =
        file("a.hea", "# Jane Doe\r\na 1 1 3\n  #Doe, 74\na.dat 16 1/bpm 16 0 70 210 0 HR\n# Doe");
    Source samples = file("a.dat", "F\0F\0F\0");
    assertRedacted(header, samples);
    assertThat(shown(BuiltIn.STANDARD, header, samples, file("names.txt", "Doe"))).isEmpty();
  }

  @Test
  void onlyATableWithoutPersonsLeaves() throws IOException {
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", "Time,HR\n" + ROWS))).isPresent();
    String named = ROWS.replace("\n", ",Doe\n");
    Template marked = BuiltIn.fromNameOrJson("{\"version\":1,\"name\":\"t\",\"person\":[\"Who\"]}");
    assertThat(shown(marked, file("a.csv", "Time,HR,Who\n" + named))).isEmpty();
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", "Time,HR,Who\n" + named))).isEmpty();
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", "Time,HR,Patient ID\n" + named))).isEmpty();
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", "Export for Jane Doe\nTime,HR\n" + ROWS)))
        .isEmpty();
  }

  @Test
  void aTableStaysWhenAnyRowIsNotAMeasurementOfItsHeader() throws IOException {
    String start = "Time,HR,\n,bpm,\n" + ROWS.repeat(1500);
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", start + "Time,HR,\n" + ROWS))).isPresent();
    for (String rest :
        List.of("2025-01-01 09:00:00,70,Doe\n", "Export for Jane Doe\n", "Time,Patient\n")) {
      assertThat(shown(BuiltIn.STANDARD, file("a.csv", start + rest + ROWS))).as(rest).isEmpty();
    }
    String tall = "Time,Parameter,Value\n" + ROWS.replace(",", ",HR,");
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", tall))).isPresent();
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", tall + "2025-01-01 09:00:00,Patient,Doe\n")))
        .isEmpty();
  }

  @Test
  void whatCannotBeReadStays() throws IOException {
    assertThat(shown(BuiltIn.STANDARD, file("a.edf", "Jane Doe"))).isEmpty();
    assertThat(shown(BuiltIn.STANDARD, file("a.csv", "Jane Doe"))).isEmpty();
  }
}
