package dev.millrace.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;

/// Losslessly converts bytes that may not be valid UTF-8, such as file names, to text. Each invalid
/// byte becomes a lone surrogate from U+DC80 to U+DCFF, as in Python's PEP 383. Such text isn't
/// valid Unicode, so it can't be used as a key. Different bytes always produce different text.
public final class RawText {
  private static final int FIRST = 0xdc80;
  private static final int LAST = 0xdcff;
  private static final int BYTE_MASK = 0xff;

  private RawText() {}

  public static String of(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result = decoder.decode(in, out, true);
    while (result.isError()) {
      for (int i = 0; i < result.length(); i++) {
        // An invalid byte is always 0x80 or above. For example, 0xE9 becomes U+DCE9.
        out.put((char) (FIRST - 0x80 + (in.get() & BYTE_MASK)));
      }
      result = decoder.reset().decode(in, out, true);
    }
    return out.flip().toString();
  }

  /// Returns the original bytes from which `text` was decoded.
  public static byte[] bytes(String text) {
    if (!hasInvalidUtf8(text)) {
      return text.getBytes(UTF_8);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
    int begin = 0;
    for (int i = 0; i < text.length(); i++) {
      if (isEscapedByte(text, i)) {
        out.writeBytes(text.substring(begin, i).getBytes(UTF_8));
        out.write(text.charAt(i) & BYTE_MASK);
        begin = i + 1;
      }
    }
    out.writeBytes(text.substring(begin).getBytes(UTF_8));
    return out.toByteArray();
  }

  /// Whether `text` contains an escaped byte that wasn't valid UTF-8.
  public static boolean hasInvalidUtf8(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isEscapedByte(text, i)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the text for display, with invalid bytes written as `\xNN`.
  public static String forDisplay(String text) {
    if (!hasInvalidUtf8(text)) {
      return text;
    }
    StringBuilder out = new StringBuilder(text.length() + 8);
    for (int i = 0; i < text.length(); i++) {
      if (isEscapedByte(text, i)) {
        out.append("\\x").append(HexFormat.of().toHexDigits((byte) text.charAt(i)));
      } else {
        out.append(text.charAt(i));
      }
    }
    return out.toString();
  }

  /// Whether this character stands for an invalid byte. After a high surrogate, a character in the
  /// same range is the second half of an ordinary surrogate pair instead.
  private static boolean isEscapedByte(String text, int index) {
    char c = text.charAt(index);
    return c >= FIRST
        && c <= LAST
        && (index == 0 || !Character.isHighSurrogate(text.charAt(index - 1)));
  }
}
