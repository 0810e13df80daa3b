package dev.millrace.tables;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;

/// The first rows of one sheet of an xlsx file, for a preview.
///
/// @param sheets the names of all sheets
public record WorkbookHead(List<List<String>> rows, List<String> sheets) {
  /// The maximum file size for a preview.
  public static final int MAX_BYTES = 8 << 20;

  private static final int MAX_UNPACKED_BYTES = 32 << 20;
  private static final int CELL_CHARACTERS = 200;
  private static final int MAX_SHEETS = 1000;
  private static final Pattern CELL_ADDRESS = Pattern.compile("[A-Z]{1,3}[0-9]+");

  /// Reads the first rows, or returns empty if the workbook is damaged, is too large, or has no
  /// sheet with this index. Only one workbook is read at a time, because the library keeps all its
  /// strings in memory.
  public static synchronized Optional<WorkbookHead> read(
      Supplier<byte[]> file, int sheet, int maxRows, int maxColumns) {
    byte[] content = file.get();
    try {
      if (!isSafeToParse(content)) {
        return Optional.empty();
      }
      try (var book =
              new ReadableWorkbook(
                  new ByteArrayInputStream(IsoDateCells.asTexts(content)),
                  new ReadingOptions(true, true));
          Stream<Row> rows = book.getSheet(sheet).orElseThrow().openStream()) {
        return Optional.of(
            new WorkbookHead(
                rows.filter(row -> row.getCellCount() > 0)
                    .limit(maxRows)
                    .map(row -> cells(row, maxColumns))
                    .toList(),
                book.getSheets().limit(MAX_SHEETS).map(it -> clipped(it.getName())).toList()));
      }
    } catch (IOException | RuntimeException _) {
      return Optional.empty(); // The library reports damage with exceptions of many types.
    }
  }

  private static List<String> cells(Row row, int maxColumns) {
    return IntStream.range(0, Math.min(maxColumns, row.getCellCount()))
        .mapToObj(i -> row.getOptionalCell(i).map(Workbook::text).orElse(""))
        .map(WorkbookHead::clipped)
        .toList();
  }

  private static String clipped(String text) {
    return text.length() > CELL_CHARACTERS ? text.substring(0, CELL_CHARACTERS) + "…" : text;
  }

  /// Guards against files that would exhaust the memory. An xlsx file is a ZIP archive, which must
  /// unpack to less than `MAX_UNPACKED_BYTES` in total, and must have no invalid cell addresses.
  private static boolean isSafeToParse(byte[] content) throws IOException {
    try (var zip = ZipFile.builder().setByteArray(content).get()) {
      int left = MAX_UNPACKED_BYTES;
      for (var entry : Collections.list(zip.getEntries())) {
        try (InputStream in = zip.getInputStream(entry)) {
          byte[] part = in.readNBytes(left);
          left -= part.length;
          if (left == 0 || hasInvalidCellAddress(new ByteArrayInputStream(part))) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /// Whether a file inside the xlsx archive has a cell address that is invalid or out of range.
  /// This is checked first because the xlsx library allocates memory for all columns before a cell,
  /// however large its column number is.
  static boolean hasInvalidCellAddress(InputStream part) {
    XMLInputFactory factory = XMLInputFactory.newFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    try {
      XMLStreamReader xml = factory.createXMLStreamReader(part);
      while (xml.hasNext()) {
        if (xml.next() == XMLStreamReader.START_ELEMENT && xml.getLocalName().equals("c")) {
          String address = xml.getAttributeValue(null, "r");
          if (address != null && !CELL_ADDRESS.matcher(address).matches()) {
            return true;
          }
        }
      }
    } catch (XMLStreamException _) {
      // Not every part is XML: images are parts too.
    }
    return false;
  }
}
