package dev.millrace.console.files;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;

/// Reads the beginning of a file as UTF-8, UTF-16 or Windows-1252.
final class TextDecoder {
  private static final char REPLACEMENT_CHARACTER = '\uFFFD';

  private TextDecoder() {}

  /// Decodes bytes, or returns empty if they are not text: that is, if they contain a NUL, or more
  /// than 5% of the characters are undecodable or unusual control characters.
  static Optional<String> decode(byte[] bytes) {
    String text = new String(bytes, charset(bytes)).replaceFirst("^\uFEFF", "");
    long nonTextCount = text.chars().filter(TextDecoder::isNonText).count();
    boolean isText = text.indexOf('\0') < 0 && nonTextCount <= text.length() / 20;
    return isText ? Optional.of(text) : Optional.empty();
  }

  private static boolean isNonText(int c) {
    return c == REPLACEMENT_CHARACTER || (c < ' ' && "\t\n\f\r\033".indexOf(c) < 0);
  }

  private static Charset charset(byte[] bytes) {
    for (Charset wide : List.of(UTF_16LE, UTF_16BE)) {
      // Recognize UTF-16 by its byte order mark, or because most characters then decode as ASCII.
      String text = new String(bytes, wide);
      if (text.startsWith("\uFEFF")
          || text.chars().filter(c -> c > 0 && c < 0x80).count() > text.length() / 2) {
        return wide;
      }
    }
    // Choose UTF-8 if at least half of the non-ASCII characters are valid in it. That tolerates a
    // few damaged or truncated characters, and still recognizes Windows-1252 text, which almost
    // never forms valid multibyte sequences.
    String text = new String(bytes, UTF_8);
    long invalid = text.chars().filter(c -> c == REPLACEMENT_CHARACTER).count();
    return 2 * invalid <= text.chars().filter(c -> c >= 0x80).count()
        ? UTF_8
        : Charset.forName("windows-1252");
  }
}
