package dev.millrace.analysis.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.Source;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/// Opens a file as a table. Its first bytes decide whether it is a workbook, compressed, or text.
public final class TableFile {
  private static final int HEAD_BYTES = 1 << 18;
  private static final int HEAD_LINES = 200;
  private static final Pattern NAME =
      Pattern.compile("(?i).+\\.(?:(?:csv|tsv|tab|txt)(?:\\.gz|\\.zst)?|xlsx?|ods)");

  private TableFile() {}

  /// Whether a file in a folder is taken for a table. That includes spreadsheets that can't be
  /// read, so that they fail with a remedy and are not left out silently.
  public static boolean isTable(String fileName) {
    return NAME.matcher(fileName).matches();
  }

  /// Finds what the template does not say of encoding and separator.
  public static Rows.Opener of(Source file, Template template) throws IOException {
    Optional<Template.Dialect> stated = template.dialect();
    Optional<String> decimal = stated.flatMap(Template.Dialect::decimal);
    if (begins(file.bytes(0, 4), "504b0304")) {
      return Workbook.of(file, decimal, stated.flatMap(Template.Dialect::sheet));
    }
    byte[] head;
    try (InputStream in = unpacked(file)) {
      head = in.readNBytes(HEAD_BYTES);
    } catch (IOException e) {
      throw damaged(file.name());
    }
    Charset charset =
        stated
            .flatMap(Template.Dialect::encoding)
            .map(Charset::forName)
            .orElseGet(() -> charset(head));
    String text = new String(head, charset);
    if (text.chars().limit(32).anyMatch(c -> c == 0)) {
      throw new BadRecording(file.name(), "not a text file", "save it as CSV or as xlsx");
    }
    String separator = stated.flatMap(Template.Dialect::separator).orElseGet(() -> separator(text));
    return new Rows.Opener() {
      @Override
      public Rows open() throws IOException {
        return new TextRows(
            file.name(), new InputStreamReader(unpacked(file), charset), separator.charAt(0));
      }

      @Override
      public Template.Dialect dialect() {
        return new Template.Dialect(
            Optional.of(separator),
            decimal,
            stated.flatMap(Template.Dialect::encoding),
            Optional.empty());
      }
    };
  }

  static BadRecording damaged(String file) {
    return new BadRecording(file, "it is damaged or ends too early", "store the whole file again");
  }

  private static InputStream unpacked(Source file) throws IOException {
    byte[] magic = file.bytes(0, 4);
    InputStream in = file.stream(0);
    if (begins(magic, "1f8b")) {
      return new GZIPInputStream(in, 1 << 16);
    }
    // A file of Zstandard may begin with a frame that is to be skipped.
    boolean zstd = HexFormat.of().formatHex(magic).matches("28b52ffd|5.2a4d18");
    return zstd ? new ZstdInputStreamNoFinalizer(in) : in;
  }

  private static boolean begins(byte[] bytes, String hex) {
    return HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length)).startsWith(hex);
  }

  private static Charset charset(byte[] head) {
    if (begins(head, "fffe0000") || begins(head, "0000feff")) {
      return StandardCharsets.UTF_32;
    }
    if (begins(head, "fffe") || (head.length > 3 && head[0] != 0 && head[1] == 0 && head[3] == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if (begins(head, "feff") || (head.length > 3 && head[1] != 0 && head[0] == 0 && head[2] == 0)) {
      return StandardCharsets.UTF_16BE;
    }
    boolean valid =
        !UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(head), CharBuffer.allocate(head.length), false)
            .isError();
    return valid || begins(head, "efbbbf") ? UTF_8 : Charset.forName("windows-1252");
  }

  /// The character that cuts the most lines into one number of cells. A comma comes last, because
  /// it can be a decimal mark.
  private static String separator(String head) {
    List<String> lines = head.lines().filter(line -> !line.isBlank()).limit(HEAD_LINES).toList();
    char best = ',';
    int bestLines = 0;
    for (char candidate : new char[] {'\t', ';', '|', ','}) {
      Map<Integer, Integer> linesByWidth = new HashMap<>();
      for (String line : lines) {
        List<String> cells = TextRows.split(line, candidate);
        int width = cells == null ? 1 : cells.size();
        int count = linesByWidth.merge(width, 1, Integer::sum);
        if (width > 1 && count > (candidate == ',' ? bestLines * 5 / 4 : bestLines)) {
          best = candidate;
          bestLines = count;
        }
      }
    }
    return String.valueOf(best);
  }
}
