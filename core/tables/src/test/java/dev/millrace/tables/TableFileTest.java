package dev.millrace.tables;

import static dev.millrace.testkit.Workbooks.workbook;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A table has the same cells, however its file was saved.
final class TableFileTest {
  private static final String TEXT =
      """
      Time,HR,SpO2,Temp [°C]
      2027-01-13 10:00:00,61,97,36.5
      2027-01-13 10:01:00,62.5,NaN,36.6
      2027-01-13 10:02:00,63,95,37
      """;
  private static final List<List<String>> CELLS =
      TEXT.lines().map(line -> List.of(line.split(",", -1))).toList();

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM", "x-UTF-32LE-BOM"})
  void encodingsSeparatorsAndLineEndingsChangeNothing(String charset) throws IOException {
    for (String separator : List.of(",", ";", "\t")) {
      for (String ending : List.of("\n", "\r\n", "\r")) {
        String text = TEXT.replace(",", separator).replace("\n", ending);
        assertThat(read(text.getBytes(Charset.forName(charset)))).as(text).isEqualTo(CELLS);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100_000})
  void anotherEncodingIsAskedForWhereverItShows(int rowsBefore) throws IOException {
    byte[] file =
        ("id,name\n" + "1,Ann\n".repeat(rowsBefore) + "2,Jiří\n")
            .getBytes(Charset.forName("windows-1250"));

    assertThatThrownBy(() -> read(file))
        .isInstanceOf(AmbiguousFileException.class)
        .hasMessageStartingWith(
            "in.csv: line %s is not UTF-8 text: add --answer dialect.encoding=windows-1252",
            rowsBefore + 2);
    assertThat(read(file, "windows-1250").getLast()).containsExactly("2", "Jiří");
  }

  @Test
  void utf16WithoutAMarkIsReadOnlyOnceItIsNamed() throws IOException {
    for (String text : List.of(TEXT, "a,b\n")) {
      assertThatThrownBy(() -> read(text.getBytes(Charset.forName("UTF-16LE"))))
          .hasMessageContaining("UTF-16 without a byte order mark");
    }
    assertThat(read(TEXT.getBytes(Charset.forName("UTF-16LE")), "utf-16le")).isEqualTo(CELLS);
  }

  @Test
  void compressionChangesNothingAndTruncationIsNoticed() throws IOException {
    var packed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(packed)) {
      gzip.write(TEXT.getBytes(UTF_8));
    }

    assertThat(read(packed.toByteArray())).isEqualTo(CELLS);
    assertThat(read(Zstd.compress(TEXT.getBytes(UTF_8)))).isEqualTo(CELLS);
    assertThatThrownBy(() -> read(Arrays.copyOf(packed.toByteArray(), 50)))
        .isInstanceOf(UnreadableTableException.class)
        .hasMessageContaining("ends too early");
  }

  @Test
  void aCellBeyondTheLastColumnIsRefusedBeforeItTakesMemory() {
    assertThatThrownBy(() -> read(workbook("<row r='1'><c r='ZZZZZZ1'><v>1</v></c></row>")))
        .isInstanceOf(UnreadableTableException.class)
        .hasMessageContaining("not a readable xlsx");
  }

  private static List<List<String>> read(byte[] file) throws IOException {
    return read(file, Dialect.UNKNOWN);
  }

  private static List<List<String>> read(byte[] file, String encoding) throws IOException {
    return read(
        file,
        new Dialect(Optional.empty(), Optional.empty(), Optional.of(encoding), Optional.empty()));
  }

  private static List<List<String>> read(byte[] file, Dialect stated) throws IOException {
    List<List<String>> cells = new ArrayList<>();
    try (Rows rows = TableFile.of(Source.of("in.csv", file), stated).open()) {
      for (Rows.Line row = rows.next(); row != null; row = rows.next()) {
        cells.add(List.copyOf(row.cells()));
      }
    }
    return cells;
  }
}
