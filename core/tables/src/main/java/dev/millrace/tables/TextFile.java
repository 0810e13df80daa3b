package dev.millrace.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.util.Optional;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.output.WriterOutputStream;

/// Turns the bytes of a user's file into text. Tables, previews and settings all use this class, so
/// they agree on what a file says.
///
/// The encoding is the one that a byte order mark declares, or else the one that the user has
/// specified, or else UTF-8. Nothing is guessed from the contents, and an invalid byte causes an
/// [InvalidTextException], except in a web page.
public final class TextFile {
  private static final int BUFFER_BYTES = 1 << 14;

  private TextFile() {}

  /// Decodes a whole file for which the user can't specify an encoding.
  public static String decode(byte[] file) {
    return decode(file, Optional.empty(), /* whole= */ true);
  }

  /// Decodes a whole file, and fails with `BAD_INPUT` and the advice to save it as UTF-8.
  ///
  /// @param name what the error message calls the file
  public static String decode(String name, byte[] file) {
    try {
      return decode(file);
    } catch (InvalidTextException e) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          Text.printable(name) + ": " + e.getMessage() + ": save it as UTF-8",
          e);
    }
  }

  /// Decodes a file, or its first bytes.
  ///
  /// @param whole false if the file continues, so that `bytes` may end within a character
  public static String decode(byte[] bytes, Optional<String> encoding, boolean whole) {
    var text = new StringWriter();
    try {
      copy(new ByteArrayInputStream(bytes), encoding, whole, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  /// Opens a stream as text. At an invalid byte the reader throws a `CharacterCodingException`,
  /// which has no position. Call [#check] with a new stream to find the line.
  public static Reader reader(InputStream file, Optional<String> encoding) throws IOException {
    BOMInputStream in = withoutMark(file);
    return new InputStreamReader(in, decoder(in, encoding));
  }

  /// Reads a stream to its end, and throws an [InvalidTextException] at the first invalid byte.
  public static void check(InputStream file, Optional<String> encoding) throws IOException {
    copy(file, encoding, /* whole= */ true, Writer.nullWriter());
  }

  /// Returns the encoding in which [#reader] would decode a stream.
  public static Charset encodingOf(InputStream file, Optional<String> encoding) throws IOException {
    return decoder(withoutMark(file), encoding).charset();
  }

  /// Starts to decode a web page into `text`. As in a browser, an invalid byte becomes U+FFFD.
  ///
  /// @param head the first bytes of the page
  /// @return the stream that takes the remaining bytes. Closing it closes `text`
  public static OutputStream decodePage(byte[] head, Optional<String> encoding, Writer text)
      throws IOException {
    BOMInputStream in = withoutMark(new ByteArrayInputStream(head));
    OutputStream rest =
        WriterOutputStream.builder()
            .setWriter(text)
            .setCharsetDecoder(
                decoder(in, encoding)
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE))
            .get();
    in.transferTo(rest);
    return rest;
  }

  private static BOMInputStream withoutMark(InputStream file) throws IOException {
    return BOMInputStream.builder()
        .setInputStream(file)
        .setByteOrderMarks(
            ByteOrderMark.UTF_8,
            ByteOrderMark.UTF_16LE,
            ByteOrderMark.UTF_16BE,
            ByteOrderMark.UTF_32LE,
            ByteOrderMark.UTF_32BE)
        .get();
  }

  private static CharsetDecoder decoder(BOMInputStream in, Optional<String> encoding)
      throws IOException {
    return Optional.ofNullable(in.getBOMCharsetName())
        .or(() -> encoding)
        .map(Charset::forName)
        .orElse(UTF_8)
        .newDecoder();
  }

  /// Decodes a stream into `text`, counting its lines for the error message.
  private static void copy(InputStream file, Optional<String> encoding, boolean whole, Writer text)
      throws IOException {
    BOMInputStream in = withoutMark(file);
    CharsetDecoder decoder = decoder(in, encoding);
    ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);
    CharBuffer chars =
        CharBuffer.allocate((int) Math.ceil(BUFFER_BYTES * decoder.maxCharsPerByte()));
    long line = 1;
    char previous = 0;
    for (boolean ended = false; !ended; bytes.compact(), chars.clear()) {
      int count = in.readNBytes(bytes.array(), bytes.position(), bytes.remaining());
      ended = count < bytes.remaining();
      CoderResult result =
          decoder.decode(bytes.position(bytes.position() + count).flip(), chars, ended && whole);
      for (int i = 0; i < chars.position(); previous = chars.get(i++)) {
        if (chars.get(i) == '\r' || (chars.get(i) == '\n' && previous != '\r')) {
          line++;
        }
      }
      if (result.isError()) {
        throw new InvalidTextException(line, decoder.charset(), in.hasBOM(), bytes);
      }
      text.write(chars.array(), 0, chars.position());
    }
  }
}
