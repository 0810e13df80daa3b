package dev.millrace.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/// Opens a file as a table. Its first bytes decide whether it is a workbook, compressed, or text.
public final class TableFile {
  /// How much of a text file is examined to detect its encoding and separator.
  private static final int HEAD_BYTES = 1 << 18;

  private static final Pattern NAME =
      Pattern.compile("(?i).+\\.(?:(?:csv|tsv|psv|tab|txt)(?:\\.gz|\\.zst|\\.bz2)?|xlsx?|ods)");

  private TableFile() {}

  /// Whether a file in a folder is treated as a table. This includes unsupported spreadsheet
  /// formats, so that the user gets an error with advice instead of having them skipped silently.
  public static boolean isTable(String fileName) {
    return NAME.matcher(fileName).matches();
  }

  /// Opens a table, and detects its encoding and separator unless they are specified in `stated`.
  /// Rows are limited to the size that suits recordings of measurements.
  public static Rows.Opener of(Source file, Dialect stated) throws IOException {
    return of(file, stated, Rows.Bounds.RECORDING);
  }

  /// Opens a table whose text rows may have at most the lines and characters that `bounds` allows.
  public static Rows.Opener of(Source file, Dialect stated, Rows.Bounds bounds) throws IOException {
    Optional<String> decimal = stated.decimal();
    // An Excel workbook is a ZIP file.
    if (isZip(file)) {
      return Workbook.of(file, decimal, stated.sheet());
    }
    byte[] head;
    try (InputStream in = unpacked(file)) {
      head = in.readNBytes(HEAD_BYTES);
    } catch (IOException e) {
      throw damaged(file.name());
    }
    Charset charset = stated.encoding().map(Charset::forName).orElseGet(() -> charset(head));
    String text = new String(head, charset);
    // A NUL character near the start indicates a binary file.
    if (text.chars().limit(32).anyMatch(c -> c == 0)) {
      throw new UnreadableTableException(
          file.name(), "not a text file", "save it as CSV or as xlsx");
    }
    String separator = stated.separator().orElseGet(() -> String.valueOf(Separator.of(text)));
    return new Rows.Opener() {
      @Override
      public Rows open() throws IOException {
        return new TextRows(
            file.name(),
            new InputStreamReader(unpacked(file), charset),
            separator.charAt(0),
            bounds);
      }

      @Override
      public boolean guessesEncoding() {
        // A Unicode encoding is detected from evidence. Windows-1252 is only the fallback.
        return stated.encoding().isEmpty() && !charset.name().startsWith("UTF");
      }

      @Override
      public Dialect dialect() {
        return new Dialect(Optional.of(separator), decimal, stated.encoding(), Optional.empty());
      }
    };
  }

  public static UnreadableTableException damaged(String file) {
    return new UnreadableTableException(
        file, "it is damaged or ends too early", "store the whole file again");
  }

  /// Returns a file's contents, decompressed if its first bytes show a compression format.
  public static InputStream unpacked(Source file) throws IOException {
    InputStream in = file.stream(0);
    if (isGzip(file)) {
      return new GZIPInputStream(in, 1 << 16);
    }
    if (isBzip2(file)) {
      // `true` makes it read all concatenated bzip2 streams, instead of only the first.
      return new BZip2CompressorInputStream(in, true);
    }
    return isZstd(file) ? new ZstdInputStreamNoFinalizer(in) : in;
  }

  public static boolean isZip(Source file) {
    return begins(file.bytes(0, 4), "504b0304");
  }

  public static boolean isGzip(Source file) {
    return begins(file.bytes(0, 4), "1f8b");
  }

  /// Whether the file starts with `BZh`, a block size, and the magic number of either a block or
  /// the end of the stream.
  public static boolean isBzip2(Source file) {
    return HexFormat.of()
        .formatHex(file.bytes(0, 10))
        .matches("425a683.(?:314159265359|177245385090)");
  }

  public static boolean isZstd(Source file) {
    // The file starts with the magic number of either a normal frame or a skippable one.
    return HexFormat.of().formatHex(file.bytes(0, 4)).matches("28b52ffd|5.2a4d18");
  }

  private static boolean begins(byte[] bytes, String hex) {
    return HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length)).startsWith(hex);
  }

  /// Detects the encoding from a byte order mark. UTF-16 without a mark is recognized by the zero
  /// bytes in its first two characters. Any other text is UTF-8 if it is valid as such, and
  /// otherwise Windows-1252.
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
    // `false` tells the decoder that more input may follow, because `head` can end in the middle of
    // a character. `efbbbf` is UTF-8's byte order mark.
    boolean valid =
        !UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(head), CharBuffer.allocate(head.length), false)
            .isError();
    return valid || begins(head, "efbbbf") ? UTF_8 : Charset.forName("windows-1252");
  }
}
