package dev.millrace.analysis.script;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import dev.millrace.analysis.report.ScriptReport.Figure;
import dev.millrace.analysis.report.ScriptReport.Finding;
import dev.millrace.base.Bytes;
import dev.millrace.base.Text;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.tables.InvalidTextException;
import dev.millrace.tables.TextFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The parsed and validated output of one run of a user's analysis script. The script's files are
/// untrusted, so all strings are made printable and truncated. This class does no I/O.
///
/// @param figures the named numeric results in `figures.csv`
/// @param findings the abnormalities listed in `findings.csv`, with the most severe first
/// @param pictures the names of the PNG files. Formats that can contain scripts, such as SVG, are
///   rejected
record ScriptOutput(List<Figure> figures, List<Finding> findings, List<String> pictures) {
  private static final String FIGURES = "figures.csv";
  private static final String FINDINGS = "findings.csv";
  private static final String PNG = ".png";

  private static final int MAX_ROWS = 50;
  private static final int MAX_PICTURES = 10;
  private static final int MAX_TABLE_BYTES = 1 << 16;
  private static final int NAME_CHARACTERS = 60;
  private static final int MAX_PIXELS = 8192;

  /// The first 16 bytes of every PNG file, in hexadecimal: the signature and the start of the first
  /// chunk. The width and height follow, as two 32-bit integers.
  private static final String PNG_START = "89504e470d0a1a0a0000000d49484452";

  /// Thrown when the script's files don't have the required format. In the message, "it" is the
  /// script.
  static final class Invalid extends Exception {
    private static final long serialVersionUID = 1;

    Invalid(String why) {
      super(why);
    }
  }

  /// Parses the files. Unknown files are rejected, so that a misspelt `findings.csv` is not
  /// mistaken for an absence of findings.
  static ScriptOutput of(Map<String, Bytes> files) throws Invalid {
    List<String> pictures = new ArrayList<>();
    for (Map.Entry<String, Bytes> file : files.entrySet()) {
      String name = file.getKey();
      if (name.endsWith(PNG)) {
        require(
            isPng(file.getValue().toArray()),
            quoted(name) + " is not a PNG of up to 8,192 by 8,192 pixels");
        pictures.add(name);
      } else {
        require(
            name.equals(FIGURES) || name.equals(FINDINGS),
            "it left "
                + quoted(name)
                + ", and may write only figures.csv, findings.csv and PNG files");
      }
    }
    require(pictures.size() <= MAX_PICTURES, "it left more than " + MAX_PICTURES + " pictures");
    require(files.containsKey(FIGURES), "it wrote no " + FIGURES);
    return new ScriptOutput(
        figures(rows(files, FIGURES, List.of("name", "value", "unit"))),
        findings(rows(files, FINDINGS, List.of("severity", "text"))),
        pictures);
  }

  static String title(String picture) {
    return Text.printable(picture.substring(0, picture.length() - PNG.length()));
  }

  /// Whether the bytes begin like a PNG file whose width and height are from 1 to `MAX_PIXELS`.
  private static boolean isPng(byte[] bytes) {
    int start = PNG_START.length() / 2;
    return bytes.length > start + 2 * Integer.BYTES
        && HexFormat.of().formatHex(bytes, 0, start).equals(PNG_START)
        && Stream.of(start, start + Integer.BYTES)
            .map(ByteBuffer.wrap(bytes)::getInt)
            .allMatch(pixels -> pixels > 0 && pixels <= MAX_PIXELS);
  }

  private static List<Figure> figures(List<List<String>> rows) throws Invalid {
    require(!rows.isEmpty(), FIGURES + " has no figure");
    List<Figure> figures = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (List<String> row : rows) {
      String name = Text.printable(row.get(0), NAME_CHARACTERS);
      require(!name.isEmpty(), FIGURES + " has a figure without a name");
      require(
          names.add(name.toLowerCase(Locale.ROOT)), FIGURES + " has " + quoted(name) + " twice");
      figures.add(
          new Figure(name, value(name, row.get(1)), Text.printable(row.get(2), NAME_CHARACTERS)));
    }
    return figures;
  }

  /// Parses the value of the figure `name`, such as `-1.5` or `2e-3`. Returns empty if the cell is
  /// blank, `NA` or `NaN`.
  private static Optional<Double> value(String name, String cell) throws Invalid {
    if (cell.matches("(?i)|NA|NaN")) {
      return Optional.empty();
    }
    require(
        cell.matches("[-+]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?")
            && Math.abs(Double.parseDouble(cell)) < 1e15,
        "%s has %s for %s, which is not a number below 1e15"
            .formatted(FIGURES, quoted(cell), quoted(name)));
    return Optional.of(Double.valueOf(cell));
  }

  private static List<Finding> findings(List<List<String>> rows) throws Invalid {
    List<Finding> findings = new ArrayList<>();
    for (List<String> row : rows) {
      String severity = row.get(0).toUpperCase(Locale.ROOT);
      require(
          severity.matches("MILD|MODERATE|SEVERE"),
          "%s has the severity %s, and not mild, moderate or severe"
              .formatted(FINDINGS, quoted(row.get(0))));
      require(!row.get(1).isEmpty(), FINDINGS + " has a finding without a text");
      findings.add(new Finding(Severity.valueOf(severity), Text.printable(row.get(1))));
    }
    findings.sort(Comparator.comparing(Finding::severity).reversed());
    return findings;
  }

  /// Reads a CSV file, and returns each row's cells for the named columns. Other columns are
  /// ignored, such as the row names that R and pandas add. A missing file has no rows.
  private static List<List<String>> rows(
      Map<String, Bytes> files, String file, List<String> columns) throws Invalid {
    byte[] bytes = files.getOrDefault(file, Bytes.EMPTY).toArray();
    require(bytes.length <= MAX_TABLE_BYTES, file + " has more than 64 KiB");
    List<List<String>> rows;
    try (var reader = CsvReader.builder().ofCsvRecord(TextFile.decode(bytes))) {
      rows = reader.stream().map(CsvRecord::getFields).toList();
    } catch (InvalidTextException e) {
      throw new Invalid(file + ": " + e.getMessage());
    } catch (CsvParseException | IOException _) {
      throw new Invalid(file + " is not CSV with the same number of cells in each row");
    }
    if (rows.isEmpty()) {
      return rows;
    }
    List<String> header = rows.getFirst();
    // Also accept a file with just one empty cell, which is how R and pandas write an empty table.
    require(
        header.containsAll(columns) || rows.equals(List.of(List.of(""))),
        file + " does not begin with the line " + String.join(",", columns));
    require(rows.size() <= 1 + MAX_ROWS, file + " has more than " + MAX_ROWS + " rows");
    require(
        rows.stream().allMatch(row -> row.size() == header.size()),
        file + " is not CSV with the same number of cells in each row");
    return rows.stream()
        .skip(1)
        .map(row -> columns.stream().map(name -> row.get(header.indexOf(name)).strip()).toList())
        .toList();
  }

  private static String quoted(String text) {
    return "'" + Text.printable(text, NAME_CHARACTERS) + "'";
  }

  private static void require(boolean valid, String why) throws Invalid {
    if (!valid) {
      throw new Invalid(why);
    }
  }
}
