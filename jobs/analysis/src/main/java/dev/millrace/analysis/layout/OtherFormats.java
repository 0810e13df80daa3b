package dev.millrace.analysis.layout;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.analysis.template.Template;
import dev.millrace.tables.Dialect;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableFile;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Recognizes medical data formats that Millrace can't read, so that error messages can name them.
public final class OtherFormats {
  private static final int HEAD_BYTES = 4096;
  private static final List<Format> FORMATS =
      List.of(
          new Format("DICOM", "dcm|dicom", "^.{128}DICM"),
          new Format("HL7 version 2", "hl7", "(?m)^\\W{0,4}(?:MSH|FHS|BHS)\\|\\^"),
          new Format("HL7 aECG", "aecg", "<(?:\\w+:)?AnnotatedECG"),
          new Format("FHIR", "fhir", "^\\W*[{<].*(?:\"resourceType\"|hl7\\.org/fhir)"),
          new Format("HL7 CDA", "cda", "<(?:\\w+:)?ClinicalDocument"),
          new Format("SCP-ECG", "scp", "^.{16}SCPECG"),
          new Format("XML", "xml", "^\\W{0,4}<\\?xml"),
          new Format("JSON", "json|ndjson", "^[^\\w#]{0,4}(?:\\[\\s*)?\\{\\s*\""),
          new Format("PDF", "pdf", "^%PDF"));

  /// An unsupported format. `endings` is a regular expression for its file extensions, and `start`
  /// is one for the first bytes of a file.
  private record Format(String name, String endings, String start) {}

  private OtherFormats() {}

  /// Opens a file as a table. Throws `UnreadableTableException` if the file is in one of the
  /// unsupported formats.
  public static Rows.Opener openTable(Source file, Template template) throws IOException {
    Optional<String> format = detect(file);
    if (format.isPresent()) {
      throw new UnreadableTableException(
          file.name(),
          "it is " + format.get() + ", which Millrace does not read",
          "export it as CSV, EDF or WFDB");
    }
    Dialect stated = template.dialect().orElse(Dialect.UNKNOWN);
    Optional<String> encoding = TableFile.encodingIfAsked(file, stated.encoding());
    return TableFile.of(
        file, new Dialect(stated.separator(), stated.decimal(), encoding, stated.sheet()));
  }

  /// Whether a file name has the extension of one of the unsupported formats.
  public static boolean hasUnsupportedExtension(String fileName) {
    return FORMATS.stream()
        .anyMatch(format -> fileName.matches("(?is).*\\.(?:" + format.endings() + ")"));
  }

  /// Identifies an unsupported format from a file's first bytes, and returns its name.
  public static Optional<String> detect(Source file) {
    String head = new String(file.bytes(0, HEAD_BYTES), ISO_8859_1);
    // UTF-16 markup can be matched as ASCII once its zero bytes are removed.
    List<String> readings = List.of(head, head.replace("\0", ""));
    return FORMATS.stream()
        .filter(format ->
            readings.stream()
                .anyMatch(Pattern.compile(format.start(), Pattern.DOTALL).asPredicate()))
        .map(Format::name)
        .findFirst();
  }
}
