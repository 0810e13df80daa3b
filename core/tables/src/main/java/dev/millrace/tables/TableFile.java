package dev.millrace.tables;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/// Opens a file as a table. Its first bytes decide whether it is a workbook, compressed, or text.
public final class TableFile {
  /// How much of a text file is examined to detect its separator.
  private static final int HEAD_BYTES = 1 << 18;

  /// A NUL among this many first characters shows that a file is binary.
  private static final int BINARY_PROBE = 32;

  private static final Pattern NAME =
      Pattern.compile("(?i).+\\.(?:(?:csv|tsv|psv|tab|txt)(?:\\.gz|\\.zst|\\.bz2)?|xlsx?|ods)");

  private TableFile() {}

  /// Whether a file in a folder is treated as a table. This includes unsupported spreadsheet
  /// formats, so that the user gets an error with advice instead of having them skipped silently.
  public static boolean isTable(String fileName) {
    return NAME.matcher(fileName).matches();
  }

  /// Opens a table, and detects its separator unless it is specified in `stated`. Rows are limited
  /// to the size that suits recordings of measurements.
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
    String text;
    try {
      text = TextFile.decode(head, stated.encoding(), /* whole= */ head.length < HEAD_BYTES);
    } catch (InvalidTextException e) {
      boolean binary =
          e.question().isPresent()
              && IntStream.range(0, Math.min(head.length, BINARY_PROBE))
                  .anyMatch(i -> head[i] == 0);
      throw binary ? notText(file) : e.inTable(file.name());
    }
    // Some exports pad their cells with NULs, but not their header.
    if (text.stripLeading()
        .chars()
        .limit(BINARY_PROBE)
        .takeWhile(c -> c != '\n')
        .anyMatch(c -> c == 0)) {
      throw notText(file);
    }
    String separator = stated.separator().orElseGet(() -> String.valueOf(Separator.of(text)));
    return new Rows.Opener() {
      @Override
      public Rows open() throws IOException {
        return new TextRows(
            TextFile.reader(unpacked(file), stated.encoding()),
            failure -> readError(file, stated.encoding(), failure),
            separator.charAt(0),
            bounds);
      }

      @Override
      public Dialect dialect() {
        return new Dialect(Optional.of(separator), decimal, stated.encoding(), Optional.empty());
      }
    };
  }

  /// Returns an answer about the encoding only if this file raises that question. One answer can
  /// then cover a folder or a rule without garbling the UTF-8 files in it.
  public static Optional<String> encodingIfAsked(Source file, Optional<String> answer) {
    // Text in an encoding that isn't a superset of ASCII, such as UTF-16, can pass for UTF-8.
    if (answer.isEmpty()
        || isZip(file)
        || !new String(new byte[] {'a'}, Charset.forName(answer.get())).equals("a")) {
      return answer;
    }
    try (InputStream in = unpacked(file)) {
      TextFile.check(in, Optional.empty());
      return Optional.empty();
    } catch (InvalidTextException _) {
      return answer;
    } catch (IOException _) {
      throw damaged(file.name());
    }
  }

  private static UnreadableTableException notText(Source file) {
    return new UnreadableTableException(
        file.name(),
        "not a text file, or UTF-16 without a byte order mark",
        "save it as CSV in UTF-8 or as xlsx, or specify its encoding, such as utf-16le");
  }

  /// Reads a whole text file, and fails at its first invalid byte.
  ///
  /// @throws AmbiguousFileException with the question about the encoding
  /// @throws UnreadableTableException if no answer would help
  public static void requireValidText(Source file, Optional<String> encoding) {
    try (InputStream in = unpacked(file)) {
      TextFile.check(in, encoding);
    } catch (InvalidTextException e) {
      throw e.inTable(file.name());
    } catch (IOException _) {
      throw damaged(file.name());
    }
  }

  /// Explains why reading a text file failed. If a byte is invalid, the file is read again to find
  /// the line.
  private static RuntimeException readError(
      Source file, Optional<String> encoding, IOException failure) {
    if (failure instanceof CharacterCodingException) {
      requireValidText(file, encoding);
    }
    return damaged(file.name());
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
}
